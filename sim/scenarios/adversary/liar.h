// Nodes that play false. The core under each is real; a behaviour changes what leaves it, and signs
// with the node's identity key whatever it likes.

#pragma once

#include <map>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "crypto/frost/envelope.h"
#include "proto/ceremony/transcript.h"
#include "sim/scenarios/adversary/adversary.h"

namespace quorate::sim {

// nullptr for a name that is in no list below.
std::unique_ptr<Behaviour> make_behaviour(std::string_view strategy, World& world,
                                          Adversary& adversary);

// Those for nodes: of the stages signing, ceremony and records.
std::vector<Strategy> node_strategies();
// And those that are played only where epochs change, or with RSA roots.
std::vector<Strategy> epoch_member_strategies();
std::vector<Strategy> rsa_member_strategies();
// To draw from: those twice, and once each of the others that know no algorithm.
std::vector<Strategy> lies_about_rsa();

// How the strategies of nodes are made: a line for each, with a function that changes one answer.
// For the sources of this module.

// One ceremony as a liar goes through it by its own hands.
struct OwnCeremony {
  ceremony::Proposal proposal;
  ceremony::Member self;                        // in the target; of who leaves, in the base
  std::vector<dkg::ReceiveKey> receive_keys{};  // of its own hello, one for each dealer
  std::optional<ceremony::Hellos> hellos{};
  std::vector<encoding::Signed> hello_messages{};
  std::map<ed25519::Point, encoding::Signed> sent_hello{};  // by who was told
  std::map<ed25519::Point, encoding::Signed> sent_deal{};
};

// What a liar remembers.
struct Memory {
  std::optional<ed25519::Scalar> partial{};  // one that was right, for its own session
  std::optional<frost::Commitment> pair{};
  std::map<frost::Identifier, frost::Commitment> others{};  // pairs that sessions showed
  Bytes receipt{};
  std::map<ed25519::Point, unsigned> told{};  // how often each client was answered
  std::map<ceremony::Id, OwnCeremony> ceremonies{};
  std::optional<ceremony::EpochRecord> first_base{};  // the oldest epoch that it knows
};

struct MaliciousNode {
  World& world;
  Adversary& adversary;
  Stream& stream;
  Memory memory{};
};

// How long the answer is held back; nothing: for ever.
inline constexpr Time in_time = 0;
using Twist = std::optional<Time> (*)(MaliciousNode& liar, NodeHost& node,
                                      const node::ClientCall& call, node::Answer& answer);
struct StrategyLine {
  Strategy strategy;
  Twist twist;
};

std::span<const StrategyLine> signing_lines();   // signing_lies.cpp
std::span<const StrategyLine> pair_lines();      // signing_lies.cpp
std::span<const StrategyLine> ceremony_lines();  // ceremony_lies.cpp
std::span<const StrategyLine> record_lines();    // signing_lies.cpp
std::span<const StrategyLine> epoch_lines();     // ceremony_lies.cpp
std::span<const StrategyLine> rsa_lines();       // signing_lies.cpp

// --- a member's messages, made by hand: liar.cpp

encoding::Signed signed_by(const ed25519::SigningKey& key, std::string_view label, Bytes body);

// With fresh receive keys, which it puts into `own`.
encoding::Signed hello_by_hand(OwnCeremony& own, const ed25519::SigningKey& key, Entropy& entropy);

// How a deal departs from an honest one.
struct DealPlan {
  int more_coefficients = 0;                     // than t
  std::optional<frost::Identifier> zero_for{};   // who is dealt a share of zero
  std::optional<frost::Identifier> wrong_for{};  // whose share does not fit
  bool has_foreign_proof = false;                // one that was made for another ceremony
  bool shifts_key = false;                       // a refresh with a constant
  std::optional<ed25519::Scalar> constant{};     // of a reshare; none: any
};
encoding::Signed deal_by_hand(const OwnCeremony& own, const ceremony::Hellos& hellos,
                              const ed25519::SigningKey& key, const DealPlan& plan,
                              Entropy& entropy);

// --- a whole ceremony: ceremony_lies.cpp

// How a member lies through it. It deals by hand, and another deal to everybody who asks; who
// fetches is given its core's. In the real group it does not know its share, so its deal in a
// reshare is guilty.
struct Course {
  bool sends_other_hellos = false;  // one for each who asks; its core's to those who fetch
  bool complains_without_cause = false;
  DealPlan plan{};
  std::optional<ceremony::Kind> only{};  // in ceremonies of other kinds it is honest
  bool deals_stale_share = false;
};
std::optional<Time> take_course(MaliciousNode& liar, NodeHost& node, const node::ClientCall& call,
                                node::Answer& answer, const Course& course);

}  // namespace quorate::sim
