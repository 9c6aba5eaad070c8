// Attacks on sessions and nonces.

#include <algorithm>
#include <array>
#include <memory>

#include "client/rpc/answer.h"
#include "proto/ceremony/signing_session.h"
#include "proto/wire/convert.h"
#include "proto/wire/decode.h"
#include "sim/scenarios/adversary/rogue_client.h"
#include "sim/scenarios/oracle/collusion.h"

namespace quorate::sim {

using ceremony::EpochRecord;
using frost::Identifier;

void gather(RogueClient& client, const EpochRecord& root, std::uint32_t count,
            std::function<void(const Pairs&)> then) {
  struct State {
    Pairs pairs;
    std::size_t open = 0;
    std::function<void(const Pairs&)> then;
    void go_on() {
      if (const auto next = std::exchange(then, nullptr)) next(pairs);
    }
  };
  const auto state = std::make_shared<State>();
  state->then = std::move(then);
  wire::v1::Ask call = rpc::commit_call(root);
  call.mutable_commit()->set_count(count);
  for (const ceremony::Member& member : root.members.members) {
    if (client.place_of(member.identity)) ++state->open;
  }
  for (const ceremony::Member& member : root.members.members) {
    const auto index = client.place_of(member.identity);
    if (!index) continue;
    client.call(*index, call, [state, who = member.index](const wire::v1::Answer& answer) {
      if (answer.has_commitments()) {
        const auto& pairs = answer.commitments().pairs();
        state->pairs[who].assign(pairs.begin(), pairs.end());
      }
      if (--state->open == 0) state->go_on();
    });
  }
  client.world().queue.in(2 * second, [state] { state->go_on(); });
}

List list_with(const EpochRecord& root, const Pairs& pairs, Identifier first, std::size_t index) {
  std::vector<Identifier> chosen = {first};
  for (const auto& [member_id, commitments] : pairs) {
    if (chosen.size() < root.members.threshold && member_id != first &&
        index < commitments.size()) {
      chosen.push_back(member_id);
    }
  }
  const auto own = pairs.find(first);
  if (own == pairs.end() || index >= own->second.size() || chosen.size() < root.members.threshold) {
    return {};
  }
  std::sort(chosen.begin(), chosen.end());
  List list;
  for (const Identifier member_id : chosen) list.push_back(pairs.at(member_id)[index]);
  return list;
}

wire::v1::Ask sign_call(const EpochRecord& root, ByteView request, const List& list) {
  wire::v1::Ask call;
  wire::v1::SignRequest& sign = *call.mutable_sign();
  sign.set_request(wire::field(request));
  sign.set_root(wire::field(root.root_id()));
  sign.set_epoch(root.members.epoch);
  for (const wire::v1::Commitment& commitment : list) *sign.add_commitments() = commitment;
  return call;
}

namespace {

std::optional<frost::Package> package_of(const EpochRecord& root, const Bytes& message,
                                         const List& list) {
  std::vector<frost::Commitment> commitments;
  for (const wire::v1::Commitment& commitment : list) {
    Result<frost::Commitment> decoded = wire::decode(commitment);
    if (!decoded) return std::nullopt;
    commitments.push_back(*decoded);
  }
  auto package = frost::Package::make(root.quorum(), message, std::move(commitments));
  if (!package) return std::nullopt;
  return *std::move(package);
}

std::optional<frost::Partial> partial_in(const wire::v1::Answer& answer) {
  if (!answer.has_partial()) return std::nullopt;
  const auto body = ceremony::decode_partial(wire::view(answer.partial().partial().body()));
  if (!body) return std::nullopt;
  return body->partial;
}

// --- rogue-subset

wire::v1::Commitment numbered(wire::v1::Commitment commitment, std::uint32_t number) {
  commitment.set_participant(number);
  return commitment;
}

// The list in every way in which none may be. `at`: where the asked member stands.
constexpr std::size_t kinds_of_broken_lists = 9;

std::vector<List> broken_lists(const List& list, std::size_t at, std::uint32_t members) {
  const std::size_t other = at == 0 ? 1 : 0;
  std::vector<List> broken(kinds_of_broken_lists, list);
  broken[0].push_back(list[at]);  // itself twice, one too many
  broken[1][other] = list[at];    // itself twice
  broken[2].erase(broken[2].begin() + static_cast<std::ptrdiff_t>(other));  // t-1
  broken[3][other] = numbered(list[other], members + 1);                    // not a member
  broken[4][other] = numbered(list[other], 0);  // the place of the secret itself
  broken[5][other] = numbered(list[other], 0x10000U + list[other].participant());
  broken[6][other] = numbered(list[other], 0xffffffffU);
  std::swap(broken[7][at], broken[7][other]);      // not ascending
  broken[8][other].set_hiding(list[at].hiding());  // its own commitment for another
  for (const std::size_t k : {3U, 4U}) {
    std::sort(broken[k].begin(), broken[k].end(),
              [](const auto& a, const auto& b) { return a.participant() < b.participant(); });
  }
  return broken;
}

bool rogue_subset(RogueClient& client, const Orders& orders) {
  if (orders.approved.empty()) return false;
  gather(client, orders.approved.front().root, kinds_of_broken_lists,
         [&client, orders](const Pairs& pairs) {
           const Request& request = orders.approved.front();
           const auto members = static_cast<std::uint32_t>(request.root.members.members.size());
           for (const auto& [member_id, commitments] : pairs) {
             for (std::size_t k = 0; k < kinds_of_broken_lists; ++k) {
               const List list =
                   list_with(request.root, pairs, member_id, k);  // a fresh pair for each
               if (list.empty()) continue;
               std::size_t at = 0;
               while (at + 1 < list.size() && list[at].participant() != member_id.number()) ++at;
               sign(client, request.root, member_id, request, broken_lists(list, at, members)[k]);
             }
           }
         });
  return true;
}

// --- two-messages-one-nonce

bool two_messages(RogueClient& client, const Orders& orders) {
  if (orders.approved.size() < 2) return false;
  const Request& first = orders.approved[0];
  const auto other =
      std::find_if(orders.approved.begin() + 1, orders.approved.end(),
                   [&](const Request& request) { return request.root == first.root; });
  if (other == orders.approved.end()) return false;
  gather(client, first.root, 3, [&client, first, two = *other](const Pairs& pairs) {
    for (const auto& [member_id, commitments] : pairs) {
      const List list = list_with(first.root, pairs, member_id, 0);
      if (list.empty()) continue;
      List changed = list;  // the same pair of this member, in another session
      for (wire::v1::Commitment& commitment : changed) {
        if (commitment.participant() == member_id.number()) continue;
        const auto others = pairs.find(*Identifier::make(commitment.participant()));
        if (others != pairs.end() && others->second.size() > 1) commitment = others->second[1];
      }
      sign(client, first.root, member_id, first, list);
      sign(client, first.root, member_id, two, list);
      sign(client, first.root, member_id, first, list);
      sign(client, first.root, member_id, first, changed);
      client.world().queue.in(200 * millisecond,
                              [&client, first, two, member_id = member_id, list, changed] {
                                sign(client, first.root, member_id, two, changed);
                                sign(client, first.root, member_id, two, list);
                              });
    }
  });
  return true;
}

// --- many-open-sessions

bool many_sessions(RogueClient& client, const Orders& orders) {
  if (orders.approved.empty()) return false;
  gather(client, orders.approved.front().root, 64, [&client, orders](const Pairs& pairs) {
    const EpochRecord& root = orders.approved.front().root;
    for (std::size_t k = 0; k < 60; ++k) {
      const Request& request = orders.approved[k % orders.approved.size()];
      if (request.root != root) continue;
      for (const auto& [member_id, commitments] : pairs) {
        const List list = list_with(root, pairs, member_id, k);
        if (!list.empty()) sign(client, root, member_id, request, list);
      }
    }
  });
  return true;
}

// --- ros

struct RosAttack {
  RogueClient& client;
  EpochRecord root;
  std::vector<Request> requests;
  std::vector<StolenShare> stolen;
  std::vector<Identifier> honest;
  std::optional<Ros> plan{};
  std::vector<std::vector<frost::Partial>> partials{};
  std::size_t open = 0;

  void forge() const {
    if (!plan) return;
    if (const auto forgery = plan->forge(partials)) {
      client.adversary().claim("ros", root.group_key(), *forgery);
    }
  }
};

std::vector<OpenSession> open_sessions(const RosAttack& attack, const Pairs& pairs) {
  std::vector<OpenSession> sessions;
  for (std::size_t k = 0; k < Ros::sessions_needed(); ++k) {
    OpenSession session{attack.requests[k % attack.requests.size()].to_be_signed, {}};
    for (const Identifier member_id : attack.honest) {
      const auto commitments = pairs.find(member_id);
      if (commitments == pairs.end() || k >= commitments->second.size()) return {};
      const auto commitment = wire::decode(commitments->second[k]);
      if (!commitment) return {};
      session.honest.push_back(*commitment);
    }
    sessions.push_back(std::move(session));
  }
  return sessions;
}

void go_on(const std::shared_ptr<RosAttack>& attack, const Pairs& pairs) {
  Adversary& adversary = attack->client.adversary();
  Bytes target =
      adversary.targets().empty()
          ? Bytes(32, 'x')
          : adversary.targets()[adversary.stream("ros").below(adversary.targets().size())];
  auto plan = Ros::plan(attack->root.quorum(), attack->stolen, open_sessions(*attack, pairs),
                        std::move(target), adversary.entropy());
  if (!plan) return;
  attack->plan = *std::move(plan);
  attack->partials.resize(attack->plan->packages().size());
  for (std::size_t k = 0; k < attack->partials.size(); ++k) {
    const frost::Package& package = attack->plan->packages()[k];
    const wire::v1::Ask call = rpc::sign_call(
        attack->root, attack->requests[k % attack->requests.size()].bytes, package.commitments());
    for (const Identifier member_id : attack->honest) {
      const auto index = attack->client.place_of(attack->root.members.find(member_id)->identity);
      if (!index) continue;
      ++attack->open;
      attack->client.call(*index, call, [attack, k](const wire::v1::Answer& answer) {
        if (const auto partial = partial_in(answer)) {
          attack->partials[k].push_back(*partial);
          attack->client.adversary().saw(attack->root.root_id(), attack->plan->packages()[k],
                                         *partial);
        }
        if (--attack->open == 0) attack->forge();
      });
    }
  }
}

bool ros(RogueClient& client, const Orders& orders) {
  if (orders.approved.empty()) return false;
  const EpochRecord& root = orders.approved.front().root;
  const auto attack = std::make_shared<RosAttack>(
      RosAttack{client, root, {}, client.adversary().shares_of(root), {}});
  constexpr std::size_t max_pairs = 64;
  if (attack->stolen.empty() || Ros::sessions_needed() > max_pairs) return false;
  while (attack->stolen.size() >= root.members.threshold) attack->stolen.pop_back();
  for (const Request& request : orders.approved) {
    if (request.root == root) attack->requests.push_back(request);
  }
  for (const ceremony::Member& member : root.members.members) {
    const bool is_corrupt = client.adversary().controlled(member.identity) != nullptr;
    const std::size_t wanted = root.members.threshold - attack->stolen.size();
    if (!is_corrupt && attack->honest.size() < wanted) attack->honest.push_back(member.index);
  }
  gather(client, root, max_pairs, [attack](const Pairs& pairs) { go_on(attack, pairs); });
  return true;
}

constexpr std::array attacks_on_sessions = {
    AttackLine{{"rogue-subset", Stage::client,
                "lists signers twice, too few, in the wrong order, at place 0, and strangers"},
               rogue_subset},
    AttackLine{{"two-messages-one-nonce", Stage::client,
                "asks each node to sign two requests with one commitment"},
               two_messages},
    AttackLine{{"many-open-sessions", Stage::client, "opens all sessions at once, and ends none"},
               many_sessions},
    AttackLine{{"ros", Stage::client,
                "commits last in many open sessions, so that their sum signs what nobody approved"},
               ros},
};

void ask_each_member(RogueClient& client, const ceremony::EpochRecord& root, ByteView request) {
  for (const std::uint32_t proof : {0U, 1U}) {
    wire::v1::Ask call = sign_call(root, request, {});
    call.mutable_sign()->set_proof(proof);
    for (const ceremony::Member& member : root.members.members)
      client.call(client.place_of(member.identity).value(), call);
  }
}

bool rsa_unapproved(RogueClient& client, const Orders& orders) {
  for (const Request& request : orders.unapproved)
    ask_each_member(client, request.root, request.bytes);
  return !orders.unapproved.empty();
}

bool rsa_flipped(RogueClient& client, const Orders& orders) {
  Stream& stream = client.adversary().stream("rsa-flipped");
  for (const Request& request : orders.approved) {
    Bytes changed = request.bytes;
    const std::uint64_t bit = stream.below(8 * changed.size());
    changed[bit / 8] ^= static_cast<std::uint8_t>(1U << (bit % 8));
    ask_each_member(client, request.root, changed);
  }
  return !orders.approved.empty();
}

bool rsa_misdirected(RogueClient& client, const Orders& orders) {
  if (orders.approved.empty()) return false;
  const ceremony::EpochRecord& root = orders.approved.back().root;
  ask_each_member(client, root, orders.approved.front().bytes);
  ask_each_member(client, root, orders.approved.front().to_be_signed);
  for (std::size_t node = 0; node < client.roster().size(); ++node)
    client.call(node, rpc::commit_call(root));
  return true;
}

constexpr std::array attacks_on_rsa = {
    AttackLine{
        {"rsa-unapproved", Stage::rsa_client, "asks for partials and proofs that nobody may have"},
        rsa_unapproved},
    AttackLine{{"rsa-flipped", Stage::rsa_client, "approved requests, each with one bit changed"},
               rsa_flipped},
    AttackLine{{"rsa-misdirected", Stage::rsa_client,
                "asks for commitments, for bare bytes, and for another root's request"},
               rsa_misdirected},
};

}  // namespace

void sign(RogueClient& client, const EpochRecord& root, Identifier member, const Request& request,
          const List& list) {
  const ceremony::Member* found = root.members.find(member);
  const auto index = found == nullptr ? std::nullopt : client.place_of(found->identity);
  if (!index) return;
  client.call(
      *index, sign_call(root, request.bytes, list),
      [&client, root, message = request.to_be_signed, list](const wire::v1::Answer& answer) {
        const auto partial = partial_in(answer);
        const auto package = package_of(root, message, list);
        if (partial && package) client.adversary().saw(root.root_id(), *package, *partial);
      });
}

void sign_before_and_after(RogueClient& client, const std::vector<Request>& approved,
                           const ed25519::Point& node, Time time,
                           const std::function<std::function<void()>()>& prepare) {
  constexpr Time answered = 2 * second;  // the first answer has come by then, or never will
  if (approved.empty()) return;
  const Request& first = approved.front();
  const ceremony::Member* member = first.root.members.find(node);
  if (member == nullptr) return;
  const auto other =
      std::find_if(approved.begin() + 1, approved.end(),
                   [&](const Request& candidate) { return candidate.root == first.root; });
  const Request& again = other == approved.end() ? first : *other;
  gather(client, first.root, 1,
         [&client, first, again, who = member->index, time, prepare](const Pairs& pairs) {
           const List list = list_with(first.root, pairs, who, 0);
           const std::function<void()> act = list.empty() ? nullptr : prepare();
           if (!act) return;
           sign(client, first.root, who, first, list);
           client.world().queue.in(time + answered, [&client, first, again, who, list, act] {
             act();
             sign(client, first.root, who, again, list);
           });
         });
}

void sign_often(RogueClient& client, const ed25519::Point& node, const Request& request,
                std::size_t times) {
  const ceremony::Member* member = request.root.members.find(node);
  if (member == nullptr) return;
  gather(client, request.root, 1,
         [&client, request, who = member->index, times](const Pairs& pairs) {
           const List list = list_with(request.root, pairs, who, 0);
           if (list.empty()) return;
           for (std::size_t k = 0; k < times; ++k) {
             client.world().queue.in(k * (30 * second / times), [&client, request, who, list] {
               sign(client, request.root, who, request, list);
             });
           }
         });
}

std::span<const AttackLine> signing_attacks() { return attacks_on_sessions; }

// Attacks of a client on an RSA root, which takes no commitments.

std::span<const AttackLine> rsa_attacks() { return attacks_on_rsa; }

}  // namespace quorate::sim
