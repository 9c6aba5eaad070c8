// Commitments fetched ahead, so that a signature is one round trip. For clients that live longer
// than one request; a command has none, and asks.
//
//   cache.put(now, root, epoch, node, fresh)       what an ask for commitments brought
//   Start{cache.take(now, record)}                 one pair of each member, gone from the cache
//   cache.give_back(record, coordinator.leftovers())   after the end: what no session used
//
// In memory only. A pair leaves with take() and comes back only if it was in no session, so none
// serves twice; a node would refuse the second use, but a client should not have to be told.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/ed25519/point.h"
#include "crypto/frost/encoded.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::coordinator {

// The public halves of nonce pairs as a client holds them. Each serves one session.

using Boot = ByteArray<16>;  // one run of a node: with it go all its nonces

// A node's `Commitments` of the wire, of the root and epoch that were asked for. Whether the halves are
// points, the coordinator finds out, and only of those that it uses.
struct Fresh {
  Boot boot{};
  std::vector<frost::EncodedCommitment> pairs;
};

struct Pair {
  frost::EncodedCommitment commitment;
  Boot boot;
  std::uint64_t received_ms;
};

struct Leftover {
  frost::Identifier node;
  Pair pair;
};

class CommitmentCache {
 public:
  using RootId = ByteArray<32>;

  // Pairs of the newest epoch and boot replace older ones; what came already is passed over.
  void put(std::uint64_t now_ms, const RootId& root, std::uint64_t epoch,
           const ed25519::Point& node, const Fresh& fresh);

  // The oldest pair that is still good, of every member that has one.
  std::map<frost::Identifier, Pair> take(std::uint64_t now_ms, const ceremony::EpochRecord& record);

  void give_back(const ceremony::EpochRecord& record, const std::vector<Leftover>& leftovers);

  // How many good pairs of this node are left: top up below half of what you keep.
  std::size_t count(std::uint64_t now_ms, const RootId& root, const ed25519::Point& node);

 private:
  struct NodeCommitments {
    std::uint64_t epoch = 0;
    Boot boot{};
    std::uint64_t newest_ms = 0;                                    // when its last pair came
    std::deque<Pair> pairs;                                         // oldest first
    std::set<ByteArray<32>> seen{};                                 // hiding commitments
    std::deque<std::pair<std::uint64_t, ByteArray<32>>> seen_at{};  // the same, as they came

    // False where it was seen before.
    bool remember(const frost::EncodedCommitment& commitment, std::uint64_t now_ms);
  };
  using Key = std::pair<RootId, ed25519::Point>;

  // The node's shelf for pairs of this epoch and boot, emptied where they are newer than what it
  // holds; nullptr where they are older.
  NodeCommitments* shelf(const Key& key, std::uint64_t epoch, const Boot& boot,
                         std::uint64_t received_ms);
  static void drop_old(std::uint64_t now_ms, NodeCommitments& cached);

  std::map<Key, NodeCommitments> shelves_;
};

// What follows from the record of an Ed25519 root alone. It is computed once, and all requests in that
// epoch share it: the verification shares cost as much as verifying a signature.

struct KnownEpoch {
  ceremony::EpochRecord record;
  frost::Quorum quorum;
  frost::VerificationShares shares;
};

// Fails as EpochRecord::verification_shares() does. Each thread remembers the last few dozen.
Result<std::shared_ptr<const KnownEpoch>> known_epoch(const ceremony::EpochRecord& record);

}  // namespace quorate::coordinator
