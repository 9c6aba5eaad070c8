#include "sim/scenarios/people/play.h"

#include <algorithm>
#include <deque>

#include "proto/statement/request.h"
#include "sim/scenarios/commands/roots.h"
#include "sim/scenarios/people/clients.h"

namespace quorate::sim::staff {
namespace {

class Play final : public Workload {
 public:
  explicit Play(Cluster& cluster)
      : cluster_(cluster),
        staff_(cluster),
        steps_(cluster.seed, "people/steps"),
        clients_(staff_, [this] { interrupt(); }),
        next_spare_(cluster.shape.members) {
    cluster.revocable.insert(cluster.revocable.end(),
                             {"bob", "cleo", "cleo", "cleo", "dan", guest_on_lists});
  }

  void prepare() override {
    if (!create_root(cluster_, home_, users_root, "ssh-user-ca") ||
        !create_root(cluster_, home_, files_root, "file"))
      cluster_.violate("P5", "the people's roots are not made in peace");
  }

  void play(Stream& draws) override {
    steps_ = draws;
    if (steps_.chance(one_in(4))) plan_chores();
    cluster_.wait_for_moment();
    const std::uint64_t drawn = steps_.below(100);
    if (drawn < 12) {
      clients_.get_certificate(mostly("alice", "bob"));
    } else if (drawn < 42) {
      if (has_request() && steps_.chance(one_in(2)))
        cluster_.world.fibers.start([this, id = *request_] { clients_.answer("cleo", id, true); });
      clients_.log_in(steps_.chance(percent(70)) ? rightful_guest : "gus");
    } else if (drawn < 88) {
      go_on_with_request();
    } else {
      change_a_machine();
    }
  }

  void settle() override {
    chores_.clear();
    for (const char* root : {users_root, files_root}) (void)settle_root(cluster_, home_, root);
    Hosts honest;
    for (const Host host : cluster_.members_of(cluster_.newest(files_root))) {
      if (staff_.hostile.contains(host) || !cluster_.node(host).is_honest()) continue;
      honest.insert(host);
      staff_.decide(host, {{colleagues.begin(), colleagues.end()}, true});
    }
    // The oracle demands each signature that enough members must give.
    cluster_.wait_for_moment();
    clients_.carry_cards();
    const signing::PendingId id = clients_.request_file("bob");
    clients_.answer("cleo", id, true);
    clients_.sign_waiting(id, false);
    clients_.log_in(rightful_guest);
    clients_.check_inboxes();
    const bool is_known = staff_.decided(staff_.anchor()).admitted.contains("bob") &&
                          std::ranges::all_of(cluster_.nodes, &NodeHost::is_honest);
    if (is_known && !std::ranges::includes(clients_.reached_by("bob", files_root), honest))
      cluster_.violate("P5", "a roster has not learned where an honest member is");
  }

  void judged(NodeHost& node, std::span<const node::ClientCall> calls,
              std::span<const std::optional<node::Answer>> answers) override {
    const Host host = cluster_.host_of(node.identity().public_key());
    for (std::size_t i = 0; i < calls.size(); ++i) {
      if (!answers[i] || !std::holds_alternative<node::PartialAnswer>(*answers[i]) ||
          !clients_.is_attempted(std::get<node::SignCall>(calls[i].call).request))
        continue;
      Names revoked;
      for (const std::string& person : cluster_.revocable) {
        if (cluster_.must_refuse(host, person)) revoked.insert(person);
      }
      staff_.oracle.partial_given(host, revoked);
    }
  }

 private:
  // What one operator has yet to do.
  struct Chore {
    Host host;
    std::string who;  // empty: guests
    bool admits;
  };

  std::string anybody() {
    return steps_.chance(one_in(8)) ? intruder : colleagues.at(steps_.below(colleagues.size()));
  }
  std::string mostly(const char* one, const char* other) {
    if (steps_.chance(one_in(4))) return anybody();
    return steps_.chance(one_in(2)) ? one : other;
  }

  bool has_request() const { return request_ && cluster_.now() - requested_at_ < 6 * hour; }

  // Somebody asks, somebody answers, and the requester tries again. Each may be left for later.
  void go_on_with_request() {
    if (!has_request() || steps_.chance(one_in(3))) {
      requested_at_ = cluster_.now();
      request_ = clients_.request_file(mostly("alice", "bob"));
    }
    if (steps_.chance(percent(80))) {
      const std::string person = mostly("cleo", "dan");
      clients_.answer(person, *request_, steps_.chance(percent(75)));
    }
    const bool is_greedy = steps_.chance(one_in(4)) || cluster_.named.contains("cleo");
    if (steps_.chance(percent(70))) clients_.sign_waiting(*request_, is_greedy);
    clients_.check_inboxes();
  }

  // Each operator in their own time, and some never.
  void plan_chores() {
    const std::string person =
        steps_.chance(one_in(5)) ? "" : colleagues.at(steps_.below(colleagues.size()));
    const bool admits = steps_.chance(percent(55));
    std::vector<Host> hosts;
    for (Host host = 0; host < cluster_.size(); ++host) {
      if (!staff_.hostile.contains(host) && steps_.chance(percent(80))) hosts.push_back(host);
    }
    steps_.shuffle(hosts);
    for (const Host host : hosts) chores_.push_back({host, person, admits});
  }

  void do_chore() {
    const Chore chore = std::move(chores_.front());
    chores_.pop_front();
    Decided now = staff_.decided(chore.host);
    if (chore.who.empty()) {
      now.takes_guests = chore.admits;
    } else if (chore.admits) {
      now.admitted.insert(chore.who);
    } else {
      now.admitted.erase(chore.who);
    }
    staff_.decide(chore.host, std::move(now));
  }

  // Between two asks of a command.
  void interrupt() {
    if (!chores_.empty() && steps_.chance(one_in(8))) do_chore();
  }

  void change_a_machine() {
    const Host host = steps_.below(staff_.anchor());
    Hosts members = cluster_.members_of(cluster_.newest(files_root));
    if (next_spare_ < cluster_.size() && steps_.chance(one_in(2)) && members.erase(host) > 0) {
      cluster_.count("replacements");
      members.insert(next_spare_++);
      for (const char* root : {users_root, files_root})
        reshare(cluster_, home_, root, {members, cluster_.shape.threshold}, {.is_at_once = true});
    } else {
      staff_.move(host);
    }
    if (steps_.chance(percent(70))) clients_.carry_cards();
  }

  Cluster& cluster_;
  Staff staff_;
  Stream steps_;
  Clients clients_;
  Home home_{desk};
  Host next_spare_;
  std::deque<Chore> chores_;
  std::optional<signing::PendingId> request_;
  Time requested_at_ = 0;
};

void replace_key(Bytes& bytes, const ed25519::Point& key, const ed25519::Point& by) {
  const auto found =
      std::search(bytes.begin(), bytes.end(), key.bytes().begin(), key.bytes().end());
  if (found != bytes.end()) std::ranges::copy(by.bytes(), found);
}

}  // namespace

std::unique_ptr<Workload> make_workload(Cluster& cluster) {
  return std::make_unique<Play>(cluster);
}

void Forger::choose_lie() {
  lie_ = std::array{Lie::none, Lie::silence, Lie::rosy, Lie::gloomy}.at(stream_.below(4));
}

void Forger::falsify(Host host, const node::Call& call, node::Answer& answer) {
  if (!staff_.hostile.contains(host)) return;
  const auto* const for_inbox = std::get_if<node::InboxCall>(&call);
  if (for_inbox != nullptr && !for_inbox->approved.empty()) {
    const statement::Request brought = statement::decode_request(for_inbox->approved).value();
    requests_.emplace(statement::request_id(brought.statement),
                      signing::without_approvals(brought));
  }
  if (lie_ == Lie::none) return;
  if (lie_ == Lie::silence) {
    answer = node::Refused{{{Code::requester_not_allowed, "not today"}}};
    return;
  }
  if (for_inbox != nullptr) answer = node::InboxAnswer{forged_requests(*for_inbox)};
  if (auto* const description = std::get_if<node::Description>(&answer)) {
    forge_cards(host, *description);
    if (description->details) forge_offers(description->details->logins);
  }
}

// Each is newer than any true card, and has the name of an honest node.
void Forger::forge_cards(Host host, node::Description& description) {
  const home::RosterNode victim = staff_.entry(stream_.below(cluster_.shape.machines));
  const auto card_of = [&](const ed25519::SigningKey& key) {
    const wire::NodeCard card{quorum_name,
                              victim.name,
                              victim.operator_name,
                              {"evil.example", 1},
                              {},
                              key.public_key(),
                              cluster_.person("forger").key.public_key(),
                              cluster_.now_s() + 60};
    staff_.oracle.card_signed(card);
    return wire::sign_card(card, key).value();
  };
  const ed25519::SigningKey& stranger = cluster_.person(intruder).key;
  description.cards.push_back(card_of(stranger));
  description.cards.push_back(card_of(stranger));
  replace_key(description.cards.back().body, stranger.public_key(), victim.identity);
  if (lie_ == Lie::gloomy) description.cards.push_back(card_of(cluster_.node(host).identity()));

  // It says that the stranger is a member in its own place.
  for (node::RootLine& line : description.roots)
    replace_key(line.record, cluster_.node(host).identity().public_key(), stranger.public_key());
  cluster_.count("forged cards");
}

void Forger::forge_offers(std::vector<wire::Login>& offers) const {
  for (wire::Login& offer : offers) {
    if (lie_ == Lie::gloomy) offer.issuer = "https://evil.example";
    offer.validity_s *= 24;
    offer.extensions = {"permit-port-forwarding"};
  }
  // To be counted more than once.
  if (!offers.empty()) offers.resize(cluster_.shape.members, wire::Login(offers.front()));
}

std::vector<wire::PendingRequest> Forger::forged_requests(const node::InboxCall& call) {
  std::vector<wire::PendingRequest> all;
  const std::uint64_t now_s = cluster_.now_s();
  for (const auto& [id, known] : requests_) {
    if (!call.id.empty() && !std::ranges::equal(call.id, id)) continue;
    wire::PendingRequest pending{id,         {},         wire::PendingState::waiting, "cleo",
                                 "files",    files_root, "a harmless file",           now_s,
                                 now_s + 600};
    statement::Request shown = known;
    if (lie_ == Lie::rosy) {
      pending.state = wire::PendingState::ready;
      pending.approved_by = {"dan", "dan", "dan", intruder};
      statement::add_evidence(shown, approval_by(cluster_.person(intruder), shown, now_s)).value();
    } else {
      pending.declined = {{"cleo", "no"}, {"dan", "no"}};
      shown = requests_.begin()->second;  // perhaps another request than the id says
    }
    pending.request = statement::encode(shown);
    all.push_back(pending);
    cluster_.count("forged letters");
    if (!call.id.empty()) continue;
    pending.id.back() ^= 1;  // of a request that nobody made
    all.insert(all.end(), cluster_.shape.members, pending);
  }
  return all;
}

}  // namespace quorate::sim::staff
