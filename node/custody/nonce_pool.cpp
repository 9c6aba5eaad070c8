#include "node/custody/nonce_pool.h"

#include <algorithm>
#include <cstdlib>
#include <new>

#include <sodium.h>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "node/custody/planted.h"

namespace quorate::custody {

using frost::Commitment;
using frost::NoncePair;

// The slab ends at a page boundary so that an overrun hits the guard page. Its start, and every
// slot, is therefore aligned provided that the slot size is a multiple of the alignment.
static_assert(sizeof(NoncePair) % alignof(NoncePair) == 0);

NoncePool::NoncePool(const NonceLimits& limits, Entropy& entropy)
    : limits_(limits), entropy_(entropy), slab_(limits.whole_pool * sizeof(NoncePair)) {
  QUORATE_INVARIANT(limits.per_peer > 0 && limits.per_peer <= limits.whole_pool);
  QUORATE_INVARIANT(
      reinterpret_cast<std::uintptr_t>(slab_.writable().data()) % alignof(NoncePair) == 0);
  free_slots_.reserve(limits.whole_pool);
  for (std::size_t slot = limits.whole_pool; slot-- > 0;) free_slots_.push_back(slot);
  entropy_.fill(boot_id_);
}

NoncePool::~NoncePool() {
  drop_where([](const Entry&) { return true; });
}

void NoncePool::watch(const Clocks& clocks) {
  if (!wall_minus_boot_ms_) wall_minus_boot_ms_ = clocks.wall_minus_boot_ms;
  if (std::abs(clocks.wall_minus_boot_ms - *wall_minus_boot_ms_) > limits_.clock_jump_ms) {
    QUORATE_REACHED("pool: clock jumped");
    drop_all();
    wall_minus_boot_ms_ = clocks.wall_minus_boot_ms;
  }
  while (!by_age_.empty() &&
         clocks.monotonic_ms - by_age_.front().created_ms >= limits_.lifetime_ms)
    erase(by_age_.begin());
}

std::size_t NoncePool::count_for(const NonceOwner& owner) const {
  const auto own = by_owner_.find(owner);
  return own == by_owner_.end() ? 0 : own->second.size();
}

std::size_t NoncePool::max_for(const NonceOwner& owner) const {
  const std::size_t quota = std::max(limits_.assured, free_slots_.size() / 4);
  return std::max(count_for(owner), std::min(quota, limits_.per_peer));
}

std::size_t NoncePool::yielding(const NonceOwner& owner, std::size_t max_count,
                                EvictionPolicy eviction, const Clocks& clocks) const {
  const auto own = by_owner_.find(owner);
  if (own == by_owner_.end() || eviction == EvictionPolicy::oldest) return count_for(owner);
  std::size_t old = 0;
  for (const Iterator& entry : own->second) {
    if (old == max_count || clocks.monotonic_ms - entry->created_ms < limits_.youth_ms) break;
    ++old;
  }
  return old;
}

bool NoncePool::has_plenty(const NonceOwner& owner, const Clocks& clocks) const {
  constexpr std::size_t plenty = 3 * ceremony::max_pairs;
  if (count_for(owner) < plenty) return false;
  const Iterator& oldest_of_them = *std::prev(by_owner_.at(owner).end(), plenty);
  return clocks.monotonic_ms - oldest_of_them->created_ms < limits_.youth_ms;
}

Result<std::size_t> NoncePool::available_count(const NonceOwner& owner, std::size_t wanted,
                                               EvictionPolicy eviction, const Clocks& clocks) {
  watch(clocks);
  const std::size_t evictable = yielding(owner, wanted, eviction, clocks);
  const std::size_t count = std::min(
      {wanted, max_for(owner) - count_for(owner) + evictable, free_slots_.size() + evictable});
  if (count == 0) {
    QUORATE_REACHED("pool: full");
    return fail(Code::busy, count_for(owner) == 0
                                ? "this node has reached its limit of unused nonces"
                                : "this client has reached its limit of unused nonces on this "
                                  "node; it gets more when it uses them or they expire");
  }
  return count;
}

Result<std::vector<Commitment>> NoncePool::fill(const NonceOwner& owner, std::size_t wanted,
                                                EvictionPolicy eviction, const Clocks& clocks,
                                                const Make& make) {
  QUORATE_TRY(const std::size_t count, available_count(owner, wanted, eviction, clocks));
  const std::size_t limit = max_for(owner);
  if (yielding(owner, 1, EvictionPolicy::old, clocks) > 0 &&
      QUORATE_SOMETIMES("pool: evicts early")) {
    erase(by_owner_.at(owner).front());
  }
  while (limit < count_for(owner) + count || free_slots_.size() < count) {
    QUORATE_REACHED("pool: pair evicted");
    erase(by_owner_.at(owner).front());
  }

  std::vector<Commitment> commitments;
  commitments.reserve(count);
  while (commitments.size() < count) {
    const NoncePair* pair = new (slot_address(free_slots_.back())) NoncePair(make());
    enter(owner, clocks.monotonic_ms, clocks.time_s);
    commitments.push_back(pair->commitment());
  }
  return commitments;
}

Result<NoncePool::Iterator> NoncePool::find(const NonceOwner& owner, const Commitment& commitment,
                                            const Clocks& clocks) {
  watch(clocks);
  const Iterator* const found = by_hiding_.find(commitment.hiding.bytes());
  // Another owner's pair is reported as nonexistent, so that a peer can neither use it nor learn
  // whether it has been used.
  if (found == nullptr || (*found)->owner != owner) {
    return fail(Code::nonce_spent, "this nonce was used, has expired, or was never given out");
  }
  if (nonce_pair_in((*found)->slot).commitment() != commitment) {
    return fail(Code::commitment_mismatch,
                "the request's commitment is not the one that this node gave out: its binding "
                "commitment or signer differs");
  }
  return *found;
}

Result<std::uint64_t> NoncePool::check(const NonceOwner& owner, const Commitment& commitment,
                                       const Clocks& clocks) {
  QUORATE_TRY(const Iterator entry, find(owner, commitment, clocks));
  return entry->created_s;
}

std::optional<Commitment> NoncePool::recognise(const NonceOwner& owner,
                                               const frost::EncodedCommitment& commitment) {
  const Iterator* const found = by_hiding_.find(commitment.hiding);
  if (found == nullptr || (*found)->owner != owner) return std::nullopt;
  const Commitment& own = nonce_pair_in((*found)->slot).commitment();
  if (frost::encoded(own) != commitment) return std::nullopt;
  return own;
}

Result<NoncePair> NoncePool::take(const NonceOwner& owner, const Commitment& commitment,
                                  const Clocks& clocks) {
  QUORATE_TRY(const Iterator entry, find(owner, commitment, clocks));
  QUORATE_IF_PLANTED(nonce_kept_after_use, return Planted::take_a_copy(*this, commitment, clocks));
  Result<NoncePair> pair(std::move(nonce_pair_in(entry->slot)));
  erase(entry);
  return pair;
}

void NoncePool::drop_all() {
  drop_where([](const Entry&) { return true; });
  entropy_.fill(boot_id_);
}

void NoncePool::drop_of_peer(const PeerKey& peer) {
  drop_where([&](const Entry& entry) { return entry.owner.peer == peer; });
}

void NoncePool::drop(const RootId& root) {
  drop_where([&](const Entry& entry) { return entry.owner.root == root; });
}

std::uint8_t* NoncePool::slot_address(std::size_t slot) {
  return slab_.writable().data() + slot * sizeof(NoncePair);
}

NoncePair& NoncePool::nonce_pair_in(std::size_t slot) {
  return *std::launder(reinterpret_cast<NoncePair*>(slot_address(slot)));
}

void NoncePool::enter(const NonceOwner& owner, std::int64_t created_ms, std::uint64_t created_s) {
  const std::size_t slot = free_slots_.back();
  free_slots_.pop_back();
  const Iterator entry =
      by_age_.insert(after_all_until(created_ms), Entry{slot, owner, created_ms, created_s});
  // A duplicate commitment means that the random generator is repeating itself. Signing would then
  // leak the share, so the process aborts.
  QUORATE_INVARIANT(by_hiding_.add(nonce_pair_in(slot).commitment().hiding.bytes(), entry) !=
                    nullptr);
  by_owner_[owner].push_back(entry);
}

NoncePool::Iterator NoncePool::after_all_until(std::int64_t created_ms) {
  Iterator position = by_age_.end();
  while (position != by_age_.begin() && std::prev(position)->created_ms > created_ms) --position;
  return position;
}

void NoncePool::erase(Iterator entry) {
  const std::size_t slot = entry->slot;
  // The commitment is still readable after `take()`, because a move takes only the secrets.
  by_hiding_.erase(nonce_pair_in(slot).commitment().hiding.bytes());
  nonce_pair_in(slot).~NoncePair();
  sodium_memzero(slot_address(slot), sizeof(NoncePair));
  free_slots_.push_back(slot);

  const auto own = by_owner_.find(entry->owner);
  own->second.erase(std::ranges::find(own->second, entry));
  if (own->second.empty()) by_owner_.erase(own);
  by_age_.erase(entry);
}

void NoncePool::drop_where(const std::function<bool(const Entry&)>& condition) {
  for (Iterator next = by_age_.begin(); next != by_age_.end();) {
    const Iterator entry = next++;
    if (condition(*entry)) erase(entry);
  }
}

}  // namespace quorate::custody
