// The unused nonce pairs of one process: the only place where they live, and for ten minutes at
// most. Nothing here can be stored, and a restart empties it: a nonce used twice gives the share
// away.
//
//   pool.watch(clocks);                                   // on every entry, see below
//   auto made = pool.fill(owner, 8, GivesWay::oldest, clocks, [&] { return generate(...); });
//   auto pair = pool.take(owner, commitment, clocks);     // moved out and wiped, also if unused
//
// Pairs lie in one slab of guarded memory that no child process inherits. Not safe for several
// threads: Custody holds a lock around it.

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
using PeerKey = ByteArray<32>;  // the identity key of the channel's other end

// Readings that were taken together.
struct Clocks {
  std::int64_t monotonic_ms;        // never goes back
  std::int64_t wall_minus_boot_ms;  // CLOCK_REALTIME - CLOCK_BOOTTIME
  std::uint64_t time_s = 0;         // only noted with the pairs that are made; the core sets it
};

// A pair is good for one root, one epoch and one peer.
struct NonceOwner {
  RootId root;
  frost::Epoch epoch;
  PeerKey peer;

  friend auto operator<=>(const NonceOwner&, const NonceOwner&) = default;
};

struct NonceLimits {
  std::size_t whole_pool = 10'000;
  std::size_t per_peer = 64;  // of one root; a busy gateway may have up to 1024
  std::size_t assured = 64;   // above it, at most a quarter of what is free
  std::int64_t lifetime_ms = signing::pair_life_ms;  // then a pair is wiped unused
  std::int64_t youth_ms = 30'000;                    // see GivesWay
  std::int64_t clock_jump_ms = 2000;                 // what looks like a resumed machine
};

// Which of a peer's own pairs make room for its new ones, oldest first. Those of another peer never
// do: nobody makes somebody else's stale.
enum class GivesWay {
  old,    // none younger than half a minute: for what comes with an answer, and nobody asked for
  oldest  // whatever their age: for what the peer asks for. Commands that live for one signature
          // leave pairs behind, and the next command must not be turned away for that.
};

class NoncePool {
 public:
  explicit NoncePool(const NonceLimits& limits, Entropy& entropy);
  NoncePool(const NoncePool&) = delete;
  NoncePool& operator=(const NoncePool&) = delete;
  ~NoncePool();

  using Make = std::function<frost::NoncePair()>;

  // Drops everything when the wall clock has jumped against the time since boot (a machine resumed
  // from a snapshot of its memory would otherwise use a nonce a second time), and what is too old.
  // fill() and take() do this first by themselves.
  void watch(const Clocks& clocks);

  // How many of `wanted` (at least one) pairs fill() would make now. None at all is `busy`: for
  // what is asked for only where others hold the whole pool, and this peer nothing.
  Result<std::size_t> room(const NonceOwner& owner, std::size_t wanted, GivesWay eviction,
                           const Clocks& clocks);
  // Whether this owner has as many young pairs as a client can use: a whole stock, and one for each ask
  // that it may have under way. It would drop any more.
  bool has_plenty(const NonceOwner& owner, const Clocks& clocks) const;
  // Makes up to `wanted` pairs and returns their public halves, oldest first. Fails with `busy`.
  Result<std::vector<frost::Commitment>> fill(const NonceOwner& owner, std::size_t wanted,
                                              GivesWay eviction, const Clocks& clocks,
                                              const Make& make);

  // Whether this owner has an unused pair with exactly these halves; and if so, the `time_s` at which
  // it was made. Fails with
  //   nonce_spent          no pair begins with this hiding commitment: used, dropped, or never ours
  //   commitment_mismatch  one does, and its binding commitment or signer is another
  Result<std::uint64_t> check(const NonceOwner& owner, const frost::Commitment& commitment,
                              const Clocks& clocks);
  // The points of this owner's pair with exactly these bytes, which need no test of their order. That
  // does not say that the pair may still be used.
  std::optional<frost::Commitment> recognise(const NonceOwner& owner,
                                             const frost::EncodedCommitment& commitment);
  // The pair leaves the pool for good, whatever becomes of it. Fails as check() does.
  Result<frost::NoncePair> take(const NonceOwner& owner, const frost::Commitment& commitment,
                                const Clocks& clocks);

  void drop_all();                // and draws a new boot id
  void drop(const RootId& root);  // all epochs and peers of one root
  void drop_of_peer(const PeerKey& peer);

  // Given out with every commitment, so that a client sees at once that its stock is stale.
  const ByteArray<16>& boot_id() const { return boot_id_; }
  std::size_t size() const { return by_hiding_.size(); }

  struct Planted;  // planted.h

 private:
  friend class NoncePoolProbe;  // the tests look at the slab after a wipe

  struct Entry;
  using Iterator = std::list<Entry>::iterator;
  struct Entry {
    std::size_t slot;
    NonceOwner owner;
    std::int64_t made_ms;
    std::uint64_t made_s;
  };
  using Hiding = ByteArray<32>;

  std::size_t held(const NonceOwner& owner) const;
  std::size_t most_for(const NonceOwner& owner) const;
  std::size_t yielding(const NonceOwner& owner, std::size_t max_count, GivesWay eviction,
                       const Clocks& clocks) const;
  std::uint8_t* place_of(std::size_t slot);
  frost::NoncePair& pair_in(std::size_t slot);
  // The pair in the last free slot.
  void enter(const NonceOwner& owner, std::int64_t made_ms, std::uint64_t made_s);
  Iterator after_all_until(std::int64_t made_ms);  // in `by_age_`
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
  std::list<Entry> by_age_;  // the oldest first
  HashTable<Hiding, Iterator> by_hiding_;
  std::map<NonceOwner, std::vector<Iterator>> by_owner_;  // in the order of their making
};

}  // namespace quorate::custody
