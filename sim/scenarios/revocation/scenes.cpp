#include "sim/scenarios/revocation/scenes.h"

#include <array>
#include <numeric>

#include "proto/statement/x509.h"
#include "sim/scenarios/revocation/keeper.h"
#include "sim/scenarios/revocation/operators.h"
#include "sim/scenarios/revocation/settling.h"

namespace quorate::sim::lists {
namespace {

using statement::RevocationType;

Hosts founders() { return {0, 1, 2}; }
Hosts newcomers() { return {3, 4}; }

class Play {
 public:
  struct Opening {
    const char* what;
    void (Play::*act)();
    bool has_two_list_roots = false;
    std::optional<Corruption> corruption = {};
  };
  static std::vector<Opening> openings();

  Play(Seed seed, Trace& trace, const Opening& opening)
      : draws_(seed, "lists/scenes"),
        opening_(opening),
        is_calm_(draws_.chance(one_in(2))),
        stage_(seed, trace, draw_corruption()),
        quorum_(stage_.quorum) {}

  Played run() {
    create_roots();
    quorum_.say("world", std::string("opening: ") + opening_.what);
    (this->*opening_.act)();
    is_calm_ = false;
    for (auto left = draws_.below(6); left > 0 && !quorum_.is_broken(); --left) any_scene();
    check_lists_live(stage_);
    return {quorum_.tally, quorum_.true_time(), quorum_.roots.size()};
  }

 private:
  // --- what is drawn

  template <typename Choices>
  auto one_of(const Choices& choices) {
    return choices[draws_.below(choices.size())];
  }

  std::optional<Corruption> draw_corruption() {
    if (opening_.corruption || is_calm_ || !draws_.chance(one_in(2))) return opening_.corruption;
    using Notes = Corruption::Notes;
    return Corruption{draws_.below(machine_count), one_of(std::array{Notes::true_ones, Notes::empty,
                                                                     Notes::with_own_list_root})};
  }

  Hosts some_hosts(std::size_t count) {
    std::vector<Host> all(machine_count);
    std::iota(all.begin(), all.end(), Host{0});
    draws_.shuffle(all);
    all.resize(count);
    return {all.begin(), all.end()};
  }
  Hosts any_members() { return some_hosts(one_of(std::array<std::size_t, 6>{2, 3, 3, 3, 4, 5})); }
  Hosts maybe_hosts(Chance chance) {
    return draws_.chance(chance) ? some_hosts(draws_.between(1, 2)) : Hosts();
  }

  std::string any_list_root() {
    return quorum_.roots.contains(second_lists) && draws_.chance(one_in(3)) ? second_lists
                                                                            : first_lists;
  }
  std::string any_signing_root() { return draws_.chance(one_in(2)) ? tls_root : sums_root; }
  std::string any_root() { return draws_.chance(one_in(3)) ? any_list_root() : any_signing_root(); }

  Fate fate() {
    Fate drawn;
    if (is_calm_) return drawn;
    drawn.away = maybe_hosts(percent(25));
    drawn.unread = maybe_hosts(percent(10));
    drawn.put_off = maybe_hosts(percent(15));
    drawn.is_hasty = draws_.chance(percent(25));
    if (draws_.chance(percent(20))) drawn.dies = draws_.between(1, 90);
    if (draws_.chance(percent(15))) {
      const Host host = draws_.below(machine_count);
      const Cut cut = one_of(std::array{Cut::drop, Cut::keep, Cut::subset, Cut::torn});
      quorum_.crash_within(host, draws_.log_uniform(1, 60), cut);
    }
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

  void create_roots() {
    std::vector<std::string> names = {first_lists, tls_root, sums_root};
    if (opening_.has_two_list_roots || draws_.chance(one_in(4))) names.emplace_back(second_lists);
    for (const std::string& root : names)
      create_root(stage_, root, is_calm_ || draws_.chance(one_in(2)) ? founders() : any_members());
    if (!is_calm_ && draws_.chance(percent(60))) trust_all_lists(quorum_);
    for (const char* client : {"desk", "laptop", "office", "timer"})
      homes_.emplace(client, Home::empty(quorum_, client));
  }

  // --- commands

  Home& desk() { return homes_.at("desk"); }

  Revoking of_person(const std::string& who) const {
    return {first_lists, "keeper", {{RevocationType::person, quorum_.now_s() + 30 * day_s, who}}};
  }
  void revoke_person(const std::string& who, Fate its_fate) {
    revoke(stage_, homes_.at("laptop"), of_person(who), std::move(its_fate));
  }
  void revoke_as_guest(const Revoking& what, Fate its_fate) {
    Home home = Home::empty(quorum_, "guest");
    revoke(stage_, home, what, std::move(its_fate));
  }
  // She has a certificate, and then she is revoked.
  void dismiss(const std::string& who) {
    fetch_certificate(stage_, desk(), who, fate());
    revoke_person(who, fate());
  }
  void release_next(Fate its_fate) {
    release(stage_, desk(), "app-" + std::to_string(++releases_), std::move(its_fate));
  }
  void renew(const std::string& root, Fate its_fate) {
    revoke(stage_, homes_.at("timer"), {root, "timer"}, std::move(its_fate));
  }

  void fill(const std::string& root) {
    Revoking what{root};
    const statement::RootId ca = quorum_.roots.at(tls_root).epochs.front().root_id();
    for (int i = 0; i < 50; ++i) {
      statement::RequestId request{};
      quorum_.entropy.fill(request);
      what.entries.push_back({RevocationType::person, quorum_.now_s() + 40 * day_s,
                              statement::entry_value(ca, request)});
    }
    revoke_as_guest(what, fate());
  }

  // A command within another has a home of its own.
  void any_command() {
    Home guest = Home::empty(quorum_, "guest");
    Home& home = is_nested_ ? guest : homes_.at(one_of(std::array{"desk", "laptop", "office"}));
    const std::string who = one_of(users);
    const std::string root = any_root();
    const std::uint64_t which = draws_.below(20);
    if (which < 7) {
      Revoking what = of_person(who);
      what.root = any_list_root();
      what.wants_batches = draws_.chance(one_in(6));
      revoke(stage_, home, what, fate());
    } else if (which < 10) {
      fetch_certificate(stage_, home, who, fate());
    } else if (which < 12) {
      release(stage_, home, "app-" + std::to_string(++releases_), fate());
    } else if (which < 17) {
      const Hosts members = any_members();
      reshare(stage_, home, root, members, fate());
    } else if (which < 18) {
      refresh(stage_, home, root, fate());
    } else if (which < 19) {
      hand_over(stage_, home, root, fate());
      stage_.oracle.probe();
    } else {
      const std::string retired = any_signing_root();
      retire(stage_, home, retired, fate());
    }
  }

  void any_scene() {
    const std::uint64_t which = draws_.below(10);
    if (which == 0) {
      quorum_.pass(draws_.between(1, 4) * day_s);
      const std::string root = any_list_root();
      renew(root, fate());
    } else if (which == 1) {
      publish_any_list();
    } else if (which == 2) {
      withheld_list();
    } else {
      any_command();
    }
  }

  // Old, withheld or of a fork, and only to some.
  void publish_any_list() {
    if (stage_.signed_lists.empty()) return;
    Home home{"intruder"};
    Command command(stage_, home, {maybe_hosts(percent(70))}, "publish a list from before");
    (void)command.publish(command.all(), one_of(stage_.signed_lists));
    stage_.oracle.probe();
  }

  // --- openings

  void withheld_list() {
    Revoking what = of_person("stranger-" + std::to_string(++strangers_));
    what.requester = "mallory";
    revoke_as_guest(what, dying(Step::keep_signed_list));
  }

  void overtaken_list() {
    Fate overtaken = fate();
    overtaken.is_interrupted = Step::keep_signed_list;
    overtaken.meanwhile = [this] {
      for (const char* who : {"bob", "carol"}) revoke(stage_, homes_.at("office"), of_person(who));
    };
    revoke_person("alice", std::move(overtaken));
  }

  void absent_holders() {
    reshare(stage_, desk(), sums_root, newcomers(), fate());
    revoke_person("alice", without(newcomers()));
  }

  // Of the two members that the keeper reaches, one has left and one has not heard of it.
  void unseen_reshare() {
    Fate partial = fate();
    partial.put_off = {2};
    reshare(stage_, desk(), sums_root, newcomers(), std::move(partial));
    revoke_person("alice", without({1, 3, 4}));
  }

  void put_off_activation() {
    Fate hostile = fate();
    hostile.put_off = founders();
    reshare(stage_, desk(), sums_root, newcomers(), std::move(hostile));
    revoke_person("alice", without(newcomers()));
  }

  void stolen_keys() {
    dismiss("alice");
    Revoking what = of_person("admin");
    what.requester = "mallory";
    revoke_as_guest(what, fate());
    what.entries.front().type = RevocationType::key;
    what.entries.front().value = desk().pins.at(first_lists).public_key().fingerprint();
    revoke_as_guest(what, fate());
    what = of_person("victim");
    what.requester = "timer";
    revoke_as_guest(what, fate());
  }

  void certificate_at_the_last_moment() {
    Fate raced = fate();
    raced.is_interrupted = Step::begin_signing;
    raced.meanwhile = [this] { fetch_certificate(stage_, desk(), "alice"); };
    revoke_person("alice", std::move(raced));
  }

  void unread_signers() {
    fetch_certificate(stage_, desk(), "alice", without({2}));
    if (draws_.chance(one_in(2))) reshare(stage_, desk(), tls_root, newcomers(), fate());
    Fate blind = fate();
    blind.unread = {0, 1};
    revoke_person("alice", std::move(blind));
  }

  void false_ledger() {
    fetch_certificate(stage_, desk(), "bob", without({2}));
    dismiss("alice");
  }

  void all_replaced() {
    dismiss("alice");
    release_next(fate());
    for (const char* root : {sums_root, tls_root, first_lists})
      reshare(stage_, desk(), root, newcomers(), fate());
  }

  void retired_and_replaced() {
    dismiss("alice");
    const std::string root = any_signing_root();
    retire(stage_, desk(), root, fate());
    reshare(stage_, desk(), root, newcomers(), fate());
  }

  // Those who stay are the two of five that did not sign.
  void ignorant_stayers() {
    reshare(stage_, desk(), sums_root, {0, 1, 2, 3, 4}, fate());
    release_next(without(newcomers()));
    reshare(stage_, desk(), sums_root, newcomers(), fate());
  }

  void reshare_while_waiting() {
    dismiss("alice");
    reshare(stage_, desk(), tls_root, newcomers(), dying(Step::hand_over));
    Fate hostile = fate();
    hostile.is_hasty = true;
    reshare(stage_, desk(), tls_root, newcomers(), std::move(hostile));
  }

  void refresh_while_waiting() {
    dismiss("alice");
    reshare(stage_, desk(), tls_root, newcomers(), dying(Step::hand_over));
    refresh(stage_, desk(), tls_root, fate());
  }

  void full_list() { fill(first_lists); }

  void two_full_lists() {
    fill(first_lists);
    fill(second_lists);
  }

  void batched_certificates() {
    fetch_certificate(stage_, desk(), "alice", fate());
    Revoking what = of_person("alice");
    what.wants_batches = true;
    revoke_as_guest(what, fate());
  }

  // Nothing is promised of wrong clocks that last over a hand-over, so none is open.
  void wrong_clocks() {
    dismiss("alice");
    if (!settle_roots(stage_).empty()) return;
    quorum_.set_clocks_ahead(60 * day_s);
    renew(first_lists, {});
    quorum_.set_clocks_ahead(0);
    stage_.oracle.probe();
    renew(first_lists, {});
  }

  Stream draws_;
  const Opening& opening_;
  bool is_calm_;
  Stage stage_;
  Quorum& quorum_;
  std::map<std::string, Home> homes_;
  bool is_nested_ = false;
  std::size_t releases_ = 0;
  std::size_t strangers_ = 0;
};

std::vector<Play::Opening> Play::openings() {
  using Notes = Corruption::Notes;
  return {
      {"a signed list is withheld", &Play::withheld_list},
      {"two lists overtake a third", &Play::overtaken_list},
      {"the members of a root are away", &Play::absent_holders},
      {"the keeper does not see a reshare", &Play::unseen_reshare},
      {"a leader puts the old members' activation off", &Play::put_off_activation},
      {"a keeper's key and the timer's are stolen", &Play::stolen_keys},
      {"a certificate is fetched during a revocation", &Play::certificate_at_the_last_moment},
      {"the signers' ledgers can't be read", &Play::unread_signers},
      {"a ledger names the wrong person", &Play::false_ledger, false, {{0, Notes::true_ones}}},
      {"all members are replaced", &Play::all_replaced},
      {"a note is empty", &Play::all_replaced, false, {{0, Notes::empty}}},
      {"a note names a false root", &Play::all_replaced, false, {{0, Notes::with_own_list_root}}},
      {"a retired root is reshared", &Play::retired_and_replaced},
      {"only members stay that did not sign a release", &Play::ignorant_stayers},
      {"members that wait are asked to reshare", &Play::reshare_while_waiting},
      {"members that wait refresh", &Play::refresh_while_waiting},
      {"certificates fill a list", &Play::full_list},
      {"certificates fill two lists", &Play::two_full_lists, true},
      {"certificates move into a batch", &Play::batched_certificates},
      {"a renewal under wrong clocks", &Play::wrong_clocks},
  };
}

}  // namespace

Played play(Seed seed, Trace& trace) {
  // In turn, so that any twenty seeds in a row have them all.
  const std::vector<Play::Opening> openings = Play::openings();
  return Play(seed, trace, openings[seed % openings.size()]).run();
}

}  // namespace quorate::sim::lists
