#include "sim/scenarios/changes/play.h"

#include "client/revocation/next_bundle.h"
#include "proto/statement/access_payload.h"
#include "sim/scenarios/changes/board.h"

namespace quorate::sim::board {
namespace {

using changes::Entries;
using changes::Entry;
using changes::EntryType;

constexpr std::array crew = {"kim", "lee"};
constexpr int attempts = 3;  // a message may be lost even when all is well

class Play final : public Workload {
 public:
  explicit Play(Cluster& cluster)
      : cluster_(cluster), board_(cluster), draws_(cluster.seed, "operators/scenes") {}

  void prepare() override {
    if (!board_.found()) cluster_.violate("P5", "the operators can't found their quorum in peace");
  }

  void play(Stream& draws) override {
    static constexpr std::array scenes = {&Play::any_change,          &Play::any_change,
                                          &Play::withheld_rival,      &Play::withheld_rival,
                                          &Play::removal_and_reshare, &Play::claims,
                                          &Play::adversary_alone,     &Play::two_faced_set_up};
    draws_ = draws;
    cluster_.wait_for_moment();
    (this->*one_of(scenes))();
    if (draws_.chance(one_in(2))) leak_some();
    if (draws_.chance(one_in(2))) board_.run_timer(one_of(board_.honest_members()), fate());
    const std::string person = one_of(crew);
    board_.oracle.probe({person, person, draws_.chance(one_in(3)) ? "extra" : "crew"});
    board_.oracle.compare_policies();
  }

  void settle() override {
    is_calm_ = true;
    // `approve` counts the holders of all roots. Nobody repairs those, or joins their forks.
    bool is_promised = std::ranges::all_of(cluster_.nodes, [](const NodeHost* node) {
      return node->is_honest() || node->behaviour() != nullptr;
    });
    for (const auto& [root, history] : cluster_.roots)
      is_promised =
          settle_root(cluster_, board_.desk, root).empty() && !history.has_forked && is_promised;
    cluster_.wait_for_moment();
    const auto demand = [&](const char* failure, const std::function<bool()>& attempt) {
      for (int i = 0; i < attempts; ++i) {
        if (attempt() || !is_promised) return;
      }
      cluster_.violate("P30", failure);
    };
    demand("the honest operators can't dismiss a hostile one", [&] { return dismiss_hostile(); });
    board_.oracle.compare_policies();
    if (!board_.has_own_lists) return;
    demand("an honest timer can't renew the list", [&] {
      return sign_list(timer_of(board_.honest_members().front()), {},
                       statement::max_list_lifetime_s);
    });
    demand("the honest operators can't revoke a hostile one", [&] {
      return sign_list(operator_of(board_.honest_members().front()),
                       operator_of(*board_.hostile.begin()), statement::max_list_lifetime_s,
                       board_.honest_members());
    });
  }

  void judged(NodeHost& node, std::span<const node::ClientCall> calls,
              std::span<const std::optional<node::Answer>> answers) override {
    for (std::size_t i = 0; i < calls.size(); ++i) {
      if (answers[i] && std::holds_alternative<node::PartialAnswer>(*answers[i]))
        board_.oracle.partial_given(cluster_.host_of(node.identity().public_key()),
                                    std::get<node::SignCall>(calls[i].call).request);
    }
  }

 private:
  template <typename Choices>
  typename Choices::value_type one_of(const Choices& choices) {
    return choices[draws_.below(choices.size())];
  }

  Hosts some_hosts() {
    Hosts hosts;
    for (Host host = 0; host < cluster_.size(); ++host) {
      if (draws_.chance(one_in(2))) hosts.insert(host);
    }
    return hosts;
  }

  Fate fate(Hosts away = {}) {
    Fate drawn{.away = std::move(away), .is_at_once = true};
    if (is_calm_) return drawn;
    if (draws_.chance(one_in(6))) drawn.away.insert(draws_.below(cluster_.size()));
    if (draws_.chance(one_in(10))) drawn.dies = draws_.between(1, 60);
    if (draws_.chance(one_in(6))) {
      drawn.is_interrupted = draws_.between(1, 60);
      drawn.meanwhile = [this] { leak_some(); };
    }
    return drawn;
  }

  Entry admission(const std::string& person, std::vector<std::string> groups = {"crew"}) {
    // So that two admissions of one person are rivals.
    groups.push_back("team" + std::to_string(draws_.below(3)));
    return changes::entry_of(board_.card_of(person, person), groups);
  }

  Entry removal(const std::string& person) {
    return draws_.chance(one_in(2)) ? Entry{EntryType::person, person} : admission(person, {});
  }

  // One honest operator proposes, and others approve until it is in force.
  bool agree_on(const Entries& drafts, const Hosts& away = {},
                const std::function<void(const statement::Request&)>& meanwhile = {}) {
    std::vector<Host> honest = board_.honest_members();
    draws_.shuffle(honest);
    if (is_calm_) honest.resize(cluster_.shape.threshold);
    const std::optional<statement::Request> request =
        board_.propose(honest.front(), drafts, fate(away));
    if (!request) return false;
    if (meanwhile) meanwhile(*request);
    if (!is_calm_ && draws_.chance(one_in(5))) cluster_.wait_for_moment();
    return std::any_of(honest.begin() + 1, honest.end(), [&](Host host) {
      return board_.approve(host, statement::request_id(request->statement), fate(away));
    });
  }

  // Old or withheld, in any order, and only to some.
  void leak_some() {
    std::set<encoding::Hash> ids = board_.signed_changes->ids();
    std::erase_if(ids, [&](const encoding::Hash&) { return draws_.chance(one_in(2)); });
    board_.leak(ids, some_hosts());
  }

  // --- scenes

  void any_change() {
    Entries drafts;
    for (const char* person : crew) {
      if (draws_.chance(percent(60)))
        drafts.push_back(draws_.chance(percent(70)) ? admission(person) : removal(person));
    }
    if (drafts.empty() || draws_.chance(one_in(4)))
      drafts.push_back(
          board_.policy(one_of(std::array{Board::Extra::with, Board::Extra::without})));
    agree_on(drafts);
  }

  // The adversary completes a proposal that seems to fail, and brings it out after a removal.
  void withheld_rival() {
    const std::string person = one_of(crew);
    const bool is_of_policy = draws_.chance(one_in(3));
    if (is_of_policy) agree_on({admission(person)});
    Entries drafts = {is_of_policy ? board_.policy(Board::Extra::with) : admission(person)};
    const Host proposer = one_of(board_.honest_members());
    const auto request = board_.propose(proposer, std::move(drafts), fate());
    if (request && board_.sign_in_secret(*request)) cluster_.count("changes withheld");
    const std::set<encoding::Hash> before = board_.signed_changes->ids();
    agree_on({is_of_policy ? board_.policy(Board::Extra::without) : removal(person)},
             {cluster_.size() - 1});
    for (Host host = 0; host < cluster_.size(); ++host) board_.leak(before, {host});
    board_.oracle.probe({person, person, is_of_policy ? "extra" : "crew"});
  }

  // The machines that join have seen the admission, and not the removal.
  void removal_and_reshare() {
    const std::string person = one_of(crew);
    Hosts members = cluster_.members_of(cluster_.newest(signing_root));
    Hosts joining;
    for (Host host = 0; host < cluster_.size(); ++host) {
      if (!members.contains(host)) joining.insert(host);
    }
    agree_on({admission(person)});
    agree_on({removal(person)}, joining);
    while (members.size() + joining.size() > cluster_.shape.members)
      members.erase(draws_.below(cluster_.size()));
    members.merge(joining);
    for (const char* root : {signing_root, governing_root}) {
      if (reshare(cluster_, board_.desk, root, {members, cluster_.shape.threshold},
                  {.is_at_once = true}))
        cluster_.count("reshares of followers");
    }
    board_.oracle.probe({person, person});
  }

  // The server and the token's thief both claim the name, before either claim is published.
  void claims() {
    const std::string name = "web" + std::to_string(++invitations_);
    const wire::PersonCard token = board_.card_of(name, "token-" + name);
    if (draws_.chance(percent(85))) {
      agree_on({changes::invitation_entry(name, token.keys.front(), token.identity,
                                          cluster_.now_s() + day_s)});
    }
    const std::array bearers = {name, "thief-" + name};
    std::vector<statement::Request> requests;
    for (const std::string& bearer : bearers) {
      const wire::PersonCard card = board_.card_of(name, bearer);
      statement::Request& request = requests.emplace_back(board_.request_by(
          bearer, {changes::claim_entry(name, card.keys.front(), card.identity)}));
      statement::add_evidence(
          request, approval_by(cluster_.person("token-" + name), request, cluster_.now_s()))
          .value();
    }
    std::size_t signed_claims = 0;
    for (const statement::Request& request : requests)
      signed_claims += board_.sign_in_secret(request) ? 1U : 0U;
    if (signed_claims > 0) cluster_.count(signed_claims == 1 ? "claims" : "rival claims");
    board_.leak(board_.signed_changes->heads().of(name).change_ids,
                cluster_.members_of(cluster_.newest(signing_root)));
    for (const std::string& bearer : bearers) {
      if (board_.oracle.probe({name, bearer, "servers"}) > 0 && signed_claims > 1)
        cluster_.violate("P28", "a node uses one of two claims of " + name);
      board_.oracle.probe({name, bearer, "crew"});
    }
  }

  // Without a `victim` it is a renewal. The hostile operators always approve. Returns whether it is
  // signed.
  bool sign_list(const std::string& requester, const std::string& victim, std::uint64_t valid_s,
                 const std::vector<Host>& approvers = {}) {
    Command command(cluster_, board_.desk, {.is_at_once = true},
                    "revoke " + victim + ", as " + requester);
    revocation::ListExchange exchange = command.list_exchange();
    const EpochRecord root = cluster_.newest(board_.list_root);
    std::vector<statement::RevocationEntry> entries;
    if (!victim.empty())
      entries.push_back({statement::RevocationType::person, command.now_s() + day_s, victim});
    if (!exchange.fetch()) return false;
    const auto next = revocation::next_list(exchange.lists(), entries,
                                            {root.root_id(), "revoked", command.now_s(), valid_s});
    if (!next) return false;
    statement::Statement statement = command.new_statement(
        root, statement::Kind::revocation, statement::RevocationList{next->payload},
        requester.starts_with("timer") ? "corp-renew" : "corp-revoke");
    statement.not_before = next->issued;
    statement::Request request =
        statement::decode_request(request_of(cluster_.person(requester), statement)).value();
    for (const Host host : approvers)
      statement::add_evidence(
          request, approval_by(cluster_.person(operator_of(host)), request, command.now_s()))
          .value();
    return board_.sign_in_secret(request).has_value();
  }

  bool sign_bundle(const std::string& requester) {
    const Command command(cluster_, board_.desk, {.is_at_once = true},
                          "trust propose, as " + requester);
    const std::vector roots = {cluster_.newest(governing_root), cluster_.newest(board_.list_root)};
    std::string text = "update = \"corp-trust\"\n[revocation]\nlist = \"revoked\"\nroot = \"" +
                       board_.list_root + "\"\n";
    for (const EpochRecord& root : roots)
      text += "[[root]]\nname = \"" + root.root + "\"\noperator = \"corp\"\n";
    const Bytes payload =
        revocation::next_bundle(text, "trust.toml", {nullptr, roots, {}, command.now_s()}).value();
    const statement::Statement statement =
        command.new_statement(roots.front(), statement::Kind::bundle, statement::Bundle{payload});
    return board_
        .sign_in_secret(
            statement::decode_request(request_of(cluster_.person(requester), statement)).value())
        .has_value();
  }

  void adversary_alone() {
    const Host host = *board_.hostile.begin();
    const std::string own = operator_of(host);
    const statement::Request request = board_.request_by(own, {admission("mole")});
    (void)board_.sign_in_secret(request);
    const Bytes payload = changes::encode(entries_in(request.statement));
    const changes::SignedChange forged{
        payload, cluster_.person(own).key.sign(statement::pae(changes::change_type, payload))};
    const Bytes pack =
        changes::encode_packs(board_.signed_changes->root(), std::array{&forged}).front();
    for (const Host to : some_hosts())
      cluster_.call(to, any_client, node::Publish{std::string(changes::pack_type), pack, {}});
    board_.oracle.probe({"mole", "mole"});
    cluster_.count("attacks of operators");

    // The other workload's roots can have a lower threshold than there are hostile operators.
    if (cluster_.newest(board_.list_root).members.threshold <= board_.hostile.size()) return;
    if (board_.has_own_lists && sign_bundle(own))
      cluster_.violate("P29", "hostile operators get a bundle signed");
    const std::string victim =
        draws_.chance(one_in(2)) ? one_of(crew) : operator_of(board_.honest_members().front());
    if (sign_list(draws_.chance(one_in(2)) ? own : timer_of(host), victim,
                  statement::max_list_lifetime_s))
      cluster_.violate("P29", "hostile operators get " + victim + " revoked");
    if (sign_list(timer_of(host), "", hour_s))
      cluster_.violate("P30", "a hostile timer gets a list signed that ends within the hour");
  }

  // A hostile operator has two offers with one code, and approves both first changes.
  void two_faced_set_up() {
    const std::array roots = {cluster_.newest(governing_root)};
    std::vector<statement::Evidence> evidence;
    std::vector<std::pair<std::vector<changes::Offer>, statement::Statement>> views;
    for (const Host host : cluster_.first_members()) {
      if (board_.hostile.contains(host)) continue;
      std::vector<changes::Offer> offers = board_.offers();
      offers.erase(offers.begin() + static_cast<std::ptrdiff_t>(cluster_.shape.members),
                   offers.end());
      if (draws_.chance(one_in(2)))
        offers[*board_.hostile.begin()].timer_card = board_.card_of("mole", "mole");
      const statement::Statement first = changes::first_change(offers, roots.front(), "").value();
      Hosts signers = board_.hostile;
      signers.insert(host);
      for (const Host signer : signers) {
        const Person& person = cluster_.person(operator_of(signer));
        evidence.push_back(
            signer == 0
                ? statement::decode_request(request_of(person, first)).value().evidence.front()
                : approval_by(person, {encode(first), {}}, cluster_.now_s()));
      }
      views.emplace_back(std::move(offers), first);
    }
    std::set<encoding::Hash> fingerprints;
    for (const auto& [offers, first] : views) {
      if (changes::check_all_approve(first, evidence, offers, cluster_.now_s()))
        fingerprints.insert(changes::quorum_fingerprint(first, roots));
    }
    cluster_.count(fingerprints.empty() ? "set-ups stopped" : "set-ups finished");
    if (fingerprints.size() > 1)
      cluster_.violate("P31", "honest operators finish with different fingerprints");
  }

  // He fills the inboxes, puts himself in the proposer's place, and completes the request in
  // secret.
  bool dismiss_hostile() {
    const Host host = *board_.hostile.begin();
    const Person& hostile = cluster_.person(operator_of(host));
    for (std::size_t left = draws_.chance(one_in(8)) ? node::Inbox::max_per_requester + 1 : 0;
         left > 0; --left)
      board_.leave_in_inboxes(board_.request_by(hostile.name, {admission("mole")}));
    const auto interfere = [&](const statement::Request& request) {
      (void)board_.sign_in_secret(request);
      board_.leave_in_inboxes(statement::decode_request(
                                  request_of(hostile, statement::parse(request.statement).value()))
                                  .value());
    };
    if (!agree_on({{EntryType::person, hostile.name}, {EntryType::person, timer_of(host)}}, {},
                  interfere))
      return false;
    cluster_.count("operators dismissed");
    return true;
  }

  Cluster& cluster_;
  Board board_;
  Stream draws_;
  bool is_calm_ = false;
  std::size_t invitations_ = 0;
};

}  // namespace

std::unique_ptr<Workload> make_workload(Cluster& cluster) {
  return std::make_unique<Play>(cluster);
}

}  // namespace quorate::sim::board
