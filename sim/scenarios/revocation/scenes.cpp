#include "sim/scenarios/revocation/scenes.h"

#include <algorithm>
#include <array>
#include <numeric>

#include "proto/statement/x509.h"
#include "sim/scenarios/revocation/keeper.h"
#include "sim/scenarios/revocation/stage.h"

namespace quorate::sim::lists {

// The end of a run: all faults are over, and P19 must come true.

namespace {

using statement::RevocationType;

Members founders() { return {{0, 1, 2}, 2}; }
Members newcomers() { return {{3, 4}, 2}; }

// Operators bring every certificate and retirement, and carry every hand-over. Returns who still
// waits, in words; empty if nobody does.
std::string settle_roots(Stage& stage) {
  Home home{"desk"};
  std::string waiting;
  for (const auto& [root, history] : stage.cluster.roots) {
    if (history.retirement) stage.retire(home, root);
    if (std::string pending = settle_root(stage.cluster, home, root); !pending.empty())
      waiting = pending;
  }
  stage.oracle.probe();
  return waiting;
}

// Several people, who need more room together than a list may have left beside its certificates.
std::string revoke_people(Stage& stage, const std::string& root) {
  Home home{"guest"};
  (void)stage.fetch_certificate(home, last_leaver);
  Revoking revoking{root};
  for (const char* person :
       {last_leaver, "first-contractor", "second-contractor", "third-contractor"})
    revoking.entries.push_back(
        {statement::RevocationType::person, stage.cluster.now_s() + 30 * day_s, person});
  Revoked revoked = revoke(stage, home, revoking);
  const auto& left_out = revoked.outcome.over_capacity;
  if (!left_out.empty() && std::ranges::all_of(left_out, statement::is_certificate_entry)) {
    revoking.wants_batches = true;  // as the message says
    revoked = revoke(stage, home, revoking);
  }
  // Where nodes erase texts before certificates end, `revoke` can only say so.
  const auto lacks_no_ledger = [](const revocation::Gap& gap) { return gap.missing.empty(); };
  const bool is_erased =
      stage.cluster.node(0).machine().config.keep_texts_s != 0 &&
      revoked.outcome.shortfall() == revocation::Outcome::Shortfall::too_few_ledgers &&
      std::ranges::all_of(revoked.outcome.found.gaps, lacks_no_ledger);
  return is_erased ? "" : revoked.problem;
}

// No member waits. A keeper with an empty home renews each list, gets its CRL and KRL, and revokes
// people.
void check_lists_live(Stage& stage) {
  Cluster& cluster = stage.cluster;
  // Nobody repairs these roots, so a damaged member may be missed. So may a member of a fork.
  const bool is_promised =
      std::ranges::all_of(
          cluster.nodes,
          [](const NodeHost* node) { return node->is_honest() || node->behaviour() != nullptr; }) &&
      std::ranges::none_of(cluster.roots, [](const auto& one) { return one.second.has_forked; });
  const auto demand = [&](const std::string& what, const std::string& problem) {
    if (is_promised && !problem.empty()) cluster.violate("P19", what + problem);
  };
  cluster.falsify = {};
  stage.trust_all_lists();
  demand("", settle_roots(stage));
  std::string in_use;
  for (const std::string& root : stage.list_roots()) {
    if (cluster.roots.at(root).retirement) continue;
    if (in_use.empty()) in_use = root;
    Home home{"guest"};
    demand("root " + root + " can't renew: ", revoke(stage, home, {root}).problem);
  }
  demand("nobody can be revoked: ", revoke_people(stage, in_use));
}

class Play final : public Workload {
 public:
  explicit Play(Cluster& cluster)
      : cluster_(cluster),
        draws_(cluster.seed, "revocation/opening"),
        opening_(draw_opening()),
        is_calm_(draws_.chance(percent(65))),
        stage_(cluster, Stream(cluster.seed, "revocation/integrations").chance(one_in(4))
                            ? Integrations::yes
                            : Integrations::no) {}

  void prepare() override {
    std::vector<std::string> names = {first_lists, tls_root, sums_root};
    if (stage_.integrations == Integrations::yes) names.emplace_back(images_root);
    if (opening_.further_root != nullptr) names.emplace_back(opening_.further_root);
    const char* const further = draws_.chance(one_in(2)) ? second_lists : trust_root;
    if (opening_.further_root == nullptr && opening_.act != &Play::successor &&
        draws_.chance(one_in(3)))
      names.emplace_back(further);
    for (const std::string& root : names) {
      if (!stage_.create(root, is_calm_ || draws_.chance(one_in(2)) ? founders() : any_members()))
        return cluster_.violate("P5", "root " + root + " is not made in peace");
    }
    if (!is_calm_ && draws_.chance(percent(60))) stage_.trust_all_lists();
    for (const char* client : {"desk", "laptop", "office", "timer"}) {
      Home& home = homes_.emplace(client, Home{client}).first->second;
      for (const std::string& root : names) home.pins.emplace(root, cluster_.newest(root));
    }
    stage_.notes = opening_.notes.value_or(
        is_calm_ ? Notes::true_ones
                 : one_of(std::array{Notes::true_ones, Notes::empty, Notes::with_own_list_root}));
    cluster_.falsify = [this](Host host, node::Answer& answer) {
      stage_.falsify_note(host, answer);
    };
  }

  void play(Stream& draws) override {
    draws_ = draws;
    if (std::exchange(has_opened_, true)) return any_scene();
    cluster_.say("world", std::string("opening: ") + opening_.what);
    (this->*opening_.act)();
    is_calm_ = false;
  }

  void settle() override { check_lists_live(stage_); }

 private:
  struct Opening {
    const char* what;
    void (Play::*act)();
    const char* further_root = nullptr;
    std::optional<Notes> notes = {};  // it takes a corrupt node
  };
  static std::vector<Opening> openings();

  // --- what is drawn

  template <typename Choices>
  typename Choices::value_type one_of(const Choices& choices) {
    return choices[draws_.below(choices.size())];
  }

  Opening draw_opening() {
    std::vector<Opening> fitting = openings();
    const bool takes_corrupt_node = cluster_.shape.liars > 0 && draws_.chance(one_in(2));
    std::erase_if(fitting, [&](const Opening& opening) {
      return opening.notes.has_value() != takes_corrupt_node;
    });
    return one_of(fitting);
  }

  Hosts some_hosts(std::size_t count) {
    std::vector<Host> all(cluster_.size());
    std::iota(all.begin(), all.end(), Host{0});
    draws_.shuffle(all);
    all.resize(count);
    return {all.begin(), all.end()};
  }
  Members any_members() {
    const Hosts hosts = some_hosts(one_of(std::array<std::size_t, 6>{2, 3, 3, 3, 4, 5}));
    if (hosts.size() < 4 || draws_.chance(one_in(2))) return Members::majority_of(hosts);
    cluster_.count("thresholds that are a minority");
    return {hosts, 2};
  }
  Hosts maybe_hosts(Chance chance) {
    return draws_.chance(chance) ? some_hosts(draws_.between(1, 2)) : Hosts();
  }

  std::string any_list_root() {
    return cluster_.roots.contains(second_lists) && draws_.chance(one_in(3)) ? second_lists
                                                                             : list_root_;
  }
  std::string any_signing_root() { return draws_.chance(one_in(2)) ? tls_root : sums_root; }
  std::string any_root() { return draws_.chance(one_in(3)) ? any_list_root() : any_signing_root(); }

  Fate fate() {
    Fate drawn;
    drawn.is_at_once = is_nested_;
    drawn.is_slow = !is_nested_ && draws_.chance(one_in(2));
    if (is_calm_) return drawn;
    drawn.away = maybe_hosts(percent(25));
    drawn.unread = maybe_hosts(percent(10));
    drawn.postponed = maybe_hosts(percent(15));
    drawn.is_hasty = draws_.chance(percent(25));
    if (draws_.chance(percent(20))) drawn.dies = draws_.between(1, 90);
    if (!is_nested_ && draws_.chance(percent(30))) {
      drawn.is_interrupted = draws_.between(1, 70);
      drawn.meanwhile = [this] {
        is_nested_ = true;
        any_command();
        is_nested_ = false;
      };
    }
    return drawn;
  }
  Fate without(Hosts away) {
    Fate drawn = fate();
    drawn.away = std::move(away);
    return drawn;
  }
  Fate dying(Step step) {
    Fate drawn = fate();
    drawn.dies = step;
    return drawn;
  }

  // --- commands

  Home& desk() { return homes_.at("desk"); }

  Revoking of_person(const std::string& person) const {
    return {
        list_root_, "keeper", {{RevocationType::person, cluster_.now_s() + 60 * day_s, person}}};
  }
  Revoking of_key(const std::string& person) const {
    Revoking revoking =
        of_person(ssh::PublicKey::of(cluster_.person(person).key.public_key()).fingerprint());
    revoking.entries.front().type = RevocationType::key;
    return revoking;
  }
  void reshare_to(const std::string& root, const Members& members, Fate its_fate,
                  Home* home = nullptr) {
    reshare(cluster_, home != nullptr ? *home : desk(), root, members, std::move(its_fate));
    stage_.oracle.probe();
  }
  void revoke_person(const std::string& person, Fate its_fate) {
    revoke(stage_, homes_.at("laptop"), of_person(person), std::move(its_fate));
  }
  void revoke_as_guest(const Revoking& revoking, Fate its_fate) {
    Home home = Home{"guest"};
    revoke(stage_, home, revoking, std::move(its_fate));
  }
  // She has a certificate, and then she is revoked.
  void dismiss(const std::string& person) {
    stage_.fetch_certificate(desk(), person, fate());
    revoke_person(person, fate());
  }
  void release_next(Fate its_fate) {
    stage_.release(desk(), "app-" + std::to_string(++releases_), std::move(its_fate));
  }
  void renew(const std::string& root, Fate its_fate) {
    revoke(stage_, homes_.at("timer"), {root, "timer"}, std::move(its_fate));
  }

  void fill(const std::string& root) {
    Revoking revoking{root};
    const statement::RootId ca = cluster_.roots.at(tls_root).epochs.front().root_id();
    for (int i = 0; i < 50; ++i) {
      statement::RequestId request{};
      cluster_.entropy.fill(request);
      revoking.entries.push_back({RevocationType::person, cluster_.now_s() + 40 * day_s,
                                  statement::entry_value(ca, request)});
    }
    revoke_as_guest(revoking, fate());
  }

  // A command within another has a home of its own.
  void any_command() {
    Home guest = Home{"guest"};
    Home& home = is_nested_ ? guest : homes_.at(one_of(std::array{"desk", "laptop", "office"}));
    const std::string person = one_of(users);
    const std::string root = any_root();
    const std::uint64_t which = draws_.below(20);
    if (which < 7) {
      Revoking revoking = draws_.chance(one_in(3)) ? of_key(person) : of_person(person);
      revoking.root = any_list_root();
      revoking.wants_batches = draws_.chance(one_in(6));
      revoke(stage_, home, revoking, fate());
    } else if (which < 10) {
      stage_.fetch_certificate(home, person, fate());
    } else if (which < 12) {
      stage_.release(home, "app-" + std::to_string(++releases_), fate());
    } else if (which < 17) {
      const EpochRecord& newest = cluster_.newest(root);
      const Members members = which == 12
                                  ? Members{cluster_.members_of(newest), newest.members.threshold}
                                  : any_members();
      reshare_to(root, members, fate(), &home);
    } else {
      if (which == 17) refresh(cluster_, home, root, fate());
      if (which == 18) hand_over(cluster_, home, root, fate());
      if (which == 19) {
        const std::string retired = any_signing_root();
        stage_.retire(home, retired, fate());
      }
      stage_.oracle.probe();
    }
  }

  void any_scene() {
    const std::uint64_t which = draws_.below(10);
    if (!cluster_.revocable.empty() && draws_.chance(one_in(3))) {
      const std::string person = one_of(cluster_.revocable);
      revoke_person(person, fate());
    } else if (which == 0) {
      const std::string root = any_list_root();
      renew(root, fate());
    } else if (which == 1) {
      publish_any_list();
    } else if (which == 2) {
      withheld_list();
    } else if (which < 6 && cluster_.roots.contains(trust_root)) {
      next_bundle();
    } else {
      any_command();
    }
  }

  void next_bundle() {
    stage_.sign_bundle(desk(), list_root_, fate());
    stage_.oracle.probe();
  }

  // Old, withheld or of a fork, and only to some.
  void publish_any_list() {
    if (stage_.signed_lists.empty()) return;
    Home home{"intruder"};
    Command command(cluster_, home, {maybe_hosts(percent(70))}, "publish a list from before");
    (void)command.publish(command.all(), one_of(stage_.signed_lists));
    stage_.oracle.probe();
  }

  // --- openings

  void withheld_list() {
    Revoking revoking = of_person("stranger-" + std::to_string(++strangers_));
    revoking.requester = "mallory";
    revoke_as_guest(revoking, dying(Step::keep_signed_list));
  }

  void overtaken_list() {
    Fate overtaken = fate();
    overtaken.is_interrupted = Step::keep_signed_list;
    overtaken.meanwhile = [this] {
      for (const char* person : {"ben", "cai"})
        revoke(stage_, homes_.at("office"), of_person(person), {.is_at_once = true});
    };
    revoke_person("ann", std::move(overtaken));
  }

  void absent_holders() {
    reshare_to(sums_root, newcomers(), fate());
    revoke_person("ann", without(newcomers().hosts));
  }

  // Of the two members that the keeper reaches, one has left and one has not heard of it.
  void unseen_reshare() {
    Fate partial = fate();
    partial.postponed = {2};
    reshare_to(sums_root, newcomers(), std::move(partial));
    revoke_person("ann", without({1, 3, 4}));
  }

  void put_off_activation() {
    Fate hostile = fate();
    hostile.postponed = founders().hosts;
    reshare_to(sums_root, newcomers(), std::move(hostile));
    revoke_person("ann", without(newcomers().hosts));
  }

  void stolen_keys() {
    dismiss("ann");
    Revoking revoking = of_person("admin");
    revoking.requester = "mallory";
    revoke_as_guest(revoking, fate());
    revoking.entries.front().type = RevocationType::key;
    revoking.entries.front().value = cluster_.newest(first_lists).public_key().fingerprint();
    revoke_as_guest(revoking, fate());
    revoking = of_person("victim");
    revoking.requester = "timer";
    revoke_as_guest(revoking, fate());
  }

  void certificate_at_the_last_moment() {
    Fate raced = fate();
    raced.is_interrupted = Step::begin_signing;
    raced.meanwhile = [this] { stage_.fetch_certificate(desk(), "ann", {.is_at_once = true}); };
    revoke_person("ann", std::move(raced));
  }

  void unread_signers() {
    stage_.fetch_certificate(desk(), "ann", without({2}));
    if (draws_.chance(one_in(2))) reshare_to(tls_root, newcomers(), fate());
    Fate blind = fate();
    blind.unread = {0, 1};
    revoke_person("ann", std::move(blind));
  }

  void false_ledger() {
    stage_.fetch_certificate(desk(), "ben", without({2}));
    dismiss("ann");
  }

  void all_replaced() {
    dismiss("ann");
    release_next(fate());
    for (const char* root : {sums_root, tls_root, first_lists})
      reshare_to(root, newcomers(), fate());
  }

  void retired_and_replaced() {
    dismiss("ann");
    const std::string root = any_signing_root();
    stage_.retire(desk(), root, fate());
    stage_.oracle.probe();
    reshare_to(root, newcomers(), fate());
  }

  // Those who stay are the two of five that did not sign.
  void ignorant_stayers() {
    reshare_to(sums_root, {{0, 1, 2, 3, 4}, 3}, fate());
    release_next(without(newcomers().hosts));
    reshare_to(sums_root, newcomers(), fate());
  }

  void reshare_while_waiting() {
    dismiss("ann");
    reshare_to(tls_root, newcomers(), dying(Step::hand_over));
    Fate hostile = fate();
    hostile.is_hasty = true;
    reshare_to(tls_root, newcomers(), std::move(hostile));
  }

  void refresh_while_waiting() {
    dismiss("ann");
    reshare_to(tls_root, newcomers(), dying(Step::hand_over));
    refresh(cluster_, desk(), tls_root, fate());
    stage_.oracle.probe();
  }

  void full_list() { fill(first_lists); }

  void two_full_lists() {
    fill(first_lists);
    fill(second_lists);
  }

  void batched_certificates() {
    stage_.fetch_certificate(desk(), "ann", fate());
    Revoking revoking = of_person("ann");
    revoking.wants_batches = true;
    revoke_as_guest(revoking, fate());
  }

  // Of the nodes and the timer alike, as with one time server. The operators vouch for them.
  void set_clocks_ahead(std::uint64_t seconds) {
    cluster_.say("world", "!! all clocks are " + std::to_string(seconds) + " s ahead");
    homes_.at("timer").clock_ahead_s = seconds;
    for (Host host = 0; host < cluster_.size(); ++host) {
      NodeHost& node = cluster_.node(host);
      cluster_.disturb(host, "revocation", seconds == 0 ? cluster_.now() + minute : never);
      node.crash(Cut::keep, true);
      node.clock.set_right();
      node.clock.jump_ms(static_cast<std::int64_t>(seconds * 1000));
      node.start(node::ClockConfirmation::given);
    }
  }

  // Nothing is promised of wrong clocks that last over a hand-over, so none is open.
  void wrong_clocks() {
    dismiss("ann");
    if (!settle_roots(stage_).empty()) return;
    cluster_.wait_for_moment();
    set_clocks_ahead(90 * day_s);
    renew(first_lists, {.is_at_once = true});
    set_clocks_ahead(0);
    cluster_.pass(minute);
    stage_.oracle.probe();
    renew(first_lists, {});
  }

  void rival_reshares() {
    dismiss("ann");
    const std::string root = any_root();
    Fate overtaken = fate();
    overtaken.is_interrupted = draws_.between(30, 70);
    overtaken.meanwhile = [this, root] {
      Home rival{"guest"};
      reshare_to(root, any_members(), {.is_at_once = true}, &rival);
    };
    const Members members = any_members();
    reshare_to(root, members, std::move(overtaken));
  }

  // The new root's first list, KRL and CRL must have all that the old one has revoked.
  void successor() {
    dismiss("ann");
    revoke(stage_, homes_.at("laptop"), of_key("ben"), fate());
    const Members members = any_members();
    if (!stage_.create(second_lists, members, fate())) return;
    cluster_.count("successors of a revocation root");
    if (draws_.chance(one_in(2))) stage_.trust_all_lists();
    list_root_ = second_lists;
    revoke(stage_, homes_.at("office"), {second_lists}, fate());
    if (draws_.chance(one_in(2))) stage_.retire(desk(), first_lists, fate());
  }

  void bundles_handed_over() {
    next_bundle();
    reshare_to(trust_root, newcomers(), fate());
    next_bundle();
  }

  Cluster& cluster_;
  Stream draws_;
  Opening opening_;
  bool is_calm_;
  Stage stage_;
  std::map<std::string, Home> homes_;
  std::string list_root_ = first_lists;
  bool has_opened_ = false;
  bool is_nested_ = false;
  std::size_t releases_ = 0;
  std::size_t strangers_ = 0;
};

std::vector<Play::Opening> Play::openings() {
  return {
      {"a signed list is withheld", &Play::withheld_list},
      {"two lists overtake a third", &Play::overtaken_list},
      {"the members of a root are away", &Play::absent_holders},
      {"the keeper does not see a reshare", &Play::unseen_reshare},
      {"a leader puts the old members' activation off", &Play::put_off_activation},
      {"a keeper's key and the timer's are stolen", &Play::stolen_keys},
      {"a certificate is fetched during a revocation", &Play::certificate_at_the_last_moment},
      {"the signers' ledgers can't be read", &Play::unread_signers},
      {"a ledger names the wrong person", &Play::false_ledger, nullptr, Notes::true_ones},
      {"all members are replaced", &Play::all_replaced},
      {"a note is empty", &Play::all_replaced, nullptr, Notes::empty},
      {"a note names a false root", &Play::all_replaced, nullptr, Notes::with_own_list_root},
      {"a retired root is reshared", &Play::retired_and_replaced},
      {"only members stay that did not sign a release", &Play::ignorant_stayers},
      {"members that wait are asked to reshare", &Play::reshare_while_waiting},
      {"members that wait refresh", &Play::refresh_while_waiting},
      {"certificates fill a list", &Play::full_list},
      {"certificates fill two lists", &Play::two_full_lists, second_lists},
      {"certificates move into a batch", &Play::batched_certificates},
      {"a renewal under wrong clocks", &Play::wrong_clocks},
      {"two reshares compete", &Play::rival_reshares},
      {"the revocation root gets a successor", &Play::successor},
      {"trust bundles are handed over", &Play::bundles_handed_over, trust_root},
  };
}

bool revoke_ann(Stage& stage, Home& home, Fate fate) {
  const std::uint64_t until = stage.cluster.now_s() + 30 * day_s;
  const Revoking revoking{
      first_lists, "keeper", {{statement::RevocationType::person, until, "ann"}}};
  return revoke(stage, home, revoking, std::move(fate)).problem.empty();
}

// Ann has a certificate. Before a reshare or repair she is revoked, and a name is released.
void prepare_for(SweptCommand command, Stage& stage, Home& home) {
  Cluster& cluster = stage.cluster;
  cluster.start_nodes();
  for (const char* root : {first_lists, tls_root, sums_root}) stage.create(root, {{0, 1, 2}, 2});
  bool is_ready = stage.fetch_certificate(home, "ann");
  if (command != SweptCommand::revoke)
    is_ready = is_ready && revoke_ann(stage, home, {}) && stage.release(home, "app");
  if (!is_ready) cluster.violate("P19", "a command fails without any fault");
  if (command != SweptCommand::repair || !is_ready) return;
  NodeHost& damaged = cluster.node(1);
  const ceremony::Id ceremony = line_at(cluster, home, 1, sums_root).value().lifecycle.ceremony;
  damaged.token.lose_key(custody::key_of_ceremony(custody::KeyKind::share, ceremony));
  damaged.crash(Cut::keep, true);
  damaged.start();
}

bool give(SweptCommand command, Stage& stage, Home& home, Fate fate) {
  if (command == SweptCommand::revoke) return revoke_ann(stage, home, std::move(fate));
  const RootHistory& history = stage.cluster.roots.at(sums_root);
  if (history.epochs.size() > 1 && !history.unfinished)
    return hand_over(stage.cluster, home, sums_root, std::move(fate));
  const Hosts members = command == SweptCommand::repair ? Hosts{0, 1, 2} : Hosts{2, 3, 4};
  return reshare(stage.cluster, home, sums_root, {members, 2}, std::move(fate));
}

}  // namespace

std::unique_ptr<Workload> make_workload(Cluster& cluster) {
  return std::make_unique<Play>(cluster);
}

SweptRun run_swept(SweptCommand command, Seed seed, const std::optional<CrashPoint>& point) {
  begin_run(seed);
  Cluster cluster(seed, {.machines = command_index, .members = 3, .threshold = 2});
  Stage stage(cluster);
  Home home{"laptop"};
  Home other{"office"};
  prepare_for(command, stage, home);

  Fate fate;
  if (point && point->host == command_index) fate.dies = point->operation;
  const Crash crash(cluster.nodes, point);
  bool is_done = give(command, stage, home, std::move(fate));
  SweptRun out = crash.outcome();
  out.operations.push_back(home.last_steps);
  out.was_cut = out.was_cut || home.was_last_killed;

  // The kinds of cut mean nothing to a killed command, so they choose the home that goes on.
  const bool changes_home = point && point->cut != Cut::keep;
  if (!is_done && out.was_cut) is_done = give(command, stage, changes_home ? other : home, {});
  if (!is_done) cluster.violate("P19", "the command does not finish");
  cluster.wait_for_moment();
  stage.oracle.probe();
  check_lists_live(stage);
  return with_violations(out, cluster.observer.violations(), "P17");
}

}  // namespace quorate::sim::lists
