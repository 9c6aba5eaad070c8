// Reusing a FROST nonce reveals the share. `NoncePool` prevents reuse by holding the only copy of
// each unused nonce pair, and by removing a pair before it is used. Pairs cannot be serialized, so
// a restart empties the pool, and an unused pair expires after ten minutes.
//
//   auto commitments =
//       pool.fill(owner, 8, EvictionPolicy::oldest, clocks, [&] { return generate(); });
//   auto pair = pool.take(owner, commitment, clocks);  // The pool's copy is wiped.
//
// All pairs are stored in one slab of guarded memory, which child processes do not inherit. The
// class is not thread-safe; `Custody` guards it with a mutex.

#pragma once

#include <functional>
#include <list>
#include <map>
#include <optional>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"
#include "crypto/base/hash_table.h"
#include "crypto/base/result.h"
#include "crypto/frost/encoded.h"
#include "crypto/frost/identifier.h"
#include "crypto/frost/package.h"
#include "crypto/frost/signer.h"
#include "node/custody/guarded.h"
#include "proto/ceremony/signing_session.h"

namespace quorate::custody {

using RootId = ByteArray<32>;
using PeerKey = ByteArray<32>;  // the identity key of the connected client

// Clock readings that were taken at the same moment.
struct Clocks {
  std::int64_t monotonic_ms;        // a clock that never goes backwards
  std::int64_t wall_minus_boot_ms;  // CLOCK_REALTIME - CLOCK_BOOTTIME
  std::uint64_t time_s = 0;         // the core's time, which the pool only records with new pairs
};

// The root, epoch and peer for which a nonce pair was generated. No other combination can use it.
struct NonceOwner {
  RootId root;
  frost::Epoch epoch;
  PeerKey peer;

  friend auto operator<=>(const NonceOwner&, const NonceOwner&) = default;
};

struct NonceLimits {
  std::size_t whole_pool = 10'000;
  std::size_t per_peer = 64;  // the maximum per owner; the server raises it to 1024
  // An owner's quota is this number or a quarter of the free slots, whichever is larger, but no
  // more than `per_peer`.
  std::size_t assured = 64;
  std::int64_t lifetime_ms = ceremony::pair_lifetime_ms;  // the age at which an unused pair expires
  std::int64_t youth_ms = 30'000;                         // see `EvictionPolicy::old`
  std::int64_t clock_jump_ms = 2000;                      // the tolerance of `NoncePool::watch()`
};

// Selects which of an owner's nonce pairs may be evicted, oldest first, to make space for its new
// pairs. Another owner's pairs are never evicted, so a client cannot invalidate the commitments of
// other clients.
enum class EvictionPolicy {
  // Evicts only pairs that are at least `youth_ms` (30 s) old. This applies to the commitments that
  // are piggybacked on a response.
  old,
  // Evicts pairs of any age. This applies when the peer explicitly calls for commitments. A command
  // that exits after one signature leaves unused pairs behind, and they must not block the next
  // command.
  oldest
};

class NoncePool {
 public:
  explicit NoncePool(const NonceLimits& limits, Entropy& entropy);
  NoncePool(const NoncePool&) = delete;
  NoncePool& operator=(const NoncePool&) = delete;
  ~NoncePool();

  using Make = std::function<frost::NoncePair()>;

  // Drops expired pairs. Also drops all pairs if the wall clock has jumped relative to the time
  // since boot, because a machine resumed from a memory snapshot could otherwise reuse a nonce.
  // `available_count()`, `fill()`, `check()` and `take()` call this first.
  void watch(const Clocks& clocks);

  // Returns how many of the `wanted` pairs `fill()` would generate now, or fails with `busy` if it
  // would generate none. `wanted` must be at least 1. With `EvictionPolicy::oldest`, the call fails
  // only if other owners occupy the entire pool.
  Result<std::size_t> available_count(const NonceOwner& owner, std::size_t wanted,
                                      EvictionPolicy eviction, const Clocks& clocks);
  // Returns whether `owner` has as many recent pairs as a client can use: a full stock, plus one
  // for each call that it may have in flight. The client would discard further commitments.
  bool has_plenty(const NonceOwner& owner, const Clocks& clocks) const;
  // Generates up to `wanted` pairs with `make`, and returns their commitments in order of creation.
  // Fails with `busy` as `available_count()` does.
  Result<std::vector<frost::Commitment>> fill(const NonceOwner& owner, std::size_t wanted,
                                              EvictionPolicy eviction, const Clocks& clocks,
                                              const Make& make);

  // Checks that `owner` has an unused pair that matches `commitment` exactly, and returns the
  // `time_s` at which the pair was generated. The errors are:
  // - `nonce_spent`: `owner` has no pair with this hiding commitment. The pair was used, dropped,
  //   or never issued to this owner.
  // - `commitment_mismatch`: such a pair exists, but its binding commitment or signer differs.
  Result<std::uint64_t> check(const NonceOwner& owner, const frost::Commitment& commitment,
                              const Clocks& clocks);
  // If `commitment` is the exact encoding of one of the owner's commitments, returns its points.
  // The node generated them, so they need no subgroup check. This does not check for expiry, so a
  // match does not mean that the pair is still usable.
  std::optional<frost::Commitment> recognise(const NonceOwner& owner,
                                             const frost::EncodedCommitment& commitment);
  // Removes the pair from the pool and returns it. The removal is final, even if signing then
  // fails. The errors are those of `check()`.
  Result<frost::NoncePair> take(const NonceOwner& owner, const frost::Commitment& commitment,
                                const Clocks& clocks);

  void drop_all();                // Also generates a new boot id.
  void drop(const RootId& root);  // Covers all epochs and peers of the root.
  void drop_of_peer(const PeerKey& peer);

  // Returns a random id that changes on restart and on `drop_all()`. It is sent with commitments,
  // so that a client notices immediately when its stock has become stale.
  const ByteArray<16>& boot_id() const { return boot_id_; }
  std::size_t size() const { return by_hiding_.size(); }

  struct Planted;  // simulator-only access; see planted.h

 private:
  friend class NoncePoolProbe;  // Tests inspect the slab to verify that it is wiped.

  struct Entry;
  using Iterator = std::list<Entry>::iterator;
  struct Entry {
    std::size_t slot;
    NonceOwner owner;
    std::int64_t created_ms;
    std::uint64_t created_s;
  };
  using HidingCommitment = ByteArray<32>;

  // Returns the number of pairs that `owner` has.
  std::size_t count_for(const NonceOwner& owner) const;
  // Returns the owner's current quota, which is never less than it already has.
  std::size_t max_for(const NonceOwner& owner) const;
  // Counts the owner's evictable pairs. With `EvictionPolicy::old`, counting stops at `max_count`.
  std::size_t yielding(const NonceOwner& owner, std::size_t max_count, EvictionPolicy eviction,
                       const Clocks& clocks) const;
  std::uint8_t* slot_address(std::size_t slot);
  frost::NoncePair& nonce_pair_in(std::size_t slot);
  // Indexes the pair that the caller has just constructed in `free_slots_.back()`.
  void enter(const NonceOwner& owner, std::int64_t created_ms, std::uint64_t created_s);
  // Returns the position in `by_age_` after all entries created at or before `created_ms`.
  Iterator after_all_until(std::int64_t created_ms);
  void erase(Iterator entry);
  void drop_where(const std::function<bool(const Entry&)>& condition);
  Result<Iterator> find(const NonceOwner& owner, const frost::Commitment& commitment,
                        const Clocks& clocks);

  NonceLimits limits_;
  Entropy& entropy_;
  ByteArray<16> boot_id_{};
  std::optional<std::int64_t> wall_minus_boot_ms_;
  GuardedMemory slab_;
  std::vector<std::size_t> free_slots_;
  std::list<Entry> by_age_;  // oldest first
  HashTable<HidingCommitment, Iterator> by_hiding_;
  std::map<NonceOwner, std::vector<Iterator>> by_owner_;  // in order of creation
};

}  // namespace quorate::custody
