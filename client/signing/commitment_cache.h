// Caches nonce commitments so that an Ed25519 signature takes one round trip instead of two.
//
// FROST needs a commitment from each signer before signing can start. A long-lived client fetches
// them in advance. A one-shot command has no cache, and its coordinator requests them.
//
//   cache.put(now, root, epoch, node, fresh);          // store prefetched commitments
//   Start{cache.take(now, record)};                    // remove one per member for a request
//   cache.give_back(record, coordinator.leftovers());  // return those that no session used
//
// The cache lives in memory and holds only public values. A commitment leaves it with `take()` and
// is returned only if no session used it. This avoids needless refusals, but the safety of the
// shares does not depend on it: each node itself refuses to use a nonce pair twice.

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

namespace quorate::signing {

// Identifies one run of a node's process. A node loses all its nonces when it restarts.
using Boot = ByteArray<16>;

// The contents of a node's `Commitments` message, for the requested root and epoch. The points are
// not validated here. The coordinator decodes only those that it needs.
struct Fresh {
  Boot boot{};
  std::vector<frost::EncodedCommitment> pairs;
};

// The public commitment to one of a node's secret nonce pairs. It may be used in one session.
struct CachedCommitment {
  frost::EncodedCommitment commitment;
  Boot boot;
  std::uint64_t received_ms;
};

// A commitment that was still unused when a request ended.
struct UnusedCommitment {
  frost::Identifier node;
  CachedCommitment pair;
};

class CommitmentCache {
 public:
  using RootId = ByteArray<32>;

  // Stores a node's commitments. A newer epoch or a different boot id replaces all that is stored
  // for this root and node. Commitments of an older epoch and recently seen ones are ignored.
  void put(std::uint64_t now_ms, const RootId& root, std::uint64_t epoch,
           const ed25519::Point& node, const Fresh& fresh);

  // Removes and returns the oldest unexpired commitment of each member that has one for the
  // record's epoch.
  std::map<frost::Identifier, CachedCommitment> take(std::uint64_t now_ms,
                                                     const ceremony::EpochRecord& record);

  // Stores unused commitments with their original age, unless their epoch or boot is outdated.
  void give_back(const ceremony::EpochRecord& record,
                 const std::vector<UnusedCommitment>& leftovers);

  // Returns how many unexpired commitments of the node are left. Callers should fetch more when
  // this falls below half of their target.
  std::size_t count(std::uint64_t now_ms, const RootId& root, const ed25519::Point& node);

 private:
  struct NodeCommitments {
    std::uint64_t epoch = 0;
    Boot boot{};
    std::uint64_t newest_ms = 0;                                    // the latest time of receipt
    std::deque<CachedCommitment> pairs;                             // oldest first
    std::set<ByteArray<32>> seen{};                                 // recent hiding commitments
    std::deque<std::pair<std::uint64_t, ByteArray<32>>> seen_at{};  // `seen` with times, for expiry

    // Adds the commitment to `seen`. Returns false if it was already there.
    bool remember(const frost::EncodedCommitment& commitment, std::uint64_t now_ms);
  };
  using Key = std::pair<RootId, ed25519::Point>;

  // Returns the entry that stores commitments of this epoch and boot, first resetting it if it
  // belongs to an earlier one. Returns nullptr if the given epoch or boot is the outdated one.
  NodeCommitments* shelf(const Key& key, std::uint64_t epoch, const Boot& boot,
                         std::uint64_t received_ms);
  static void drop_old(std::uint64_t now_ms, NodeCommitments& cached);

  std::map<Key, NodeCommitments> shelves_;
};

// Values derived from the epoch record of an Ed25519 root. Requests in the same epoch share them,
// because computing the verification shares costs as much as verifying a signature.
struct KnownEpoch {
  ceremony::EpochRecord record;
  frost::Quorum quorum;
  frost::VerificationShares shares;
};

// Returns the derived values for `record`, from a per-thread cache of up to 64 epochs. Fails as
// `EpochRecord::verification_shares()` does.
Result<std::shared_ptr<const KnownEpoch>> known_epoch(const ceremony::EpochRecord& record);

}  // namespace quorate::signing
