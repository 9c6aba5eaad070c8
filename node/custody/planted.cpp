#include "node/custody/planted.h"

#if QUORATE_PLANT

#include <algorithm>

#include <sodium.h>

#include "node/custody/custody.h"
#include "proto/encoding/layout.h"

namespace quorate::custody {

using frost::NoncePair;

NoncePair NoncePool::Planted::take_a_copy(NoncePool& pool, const frost::Commitment& commitment,
                                          const Clocks& clocks) {
  const Iterator found = *pool.by_hiding_.find(commitment.hiding.bytes());
  Entry& entry = *found;
  const std::int64_t created_ms = clocks.monotonic_ms + 1000 - pool.limits_.lifetime_ms;
  if (created_ms < entry.created_ms) {
    pool.by_age_.splice(pool.after_all_until(created_ms), pool.by_age_, found);
    entry.created_ms = created_ms;
  }
  std::uint8_t* address = pool.slot_address(entry.slot);
  Bytes bytes(address, address + sizeof(NoncePair));
  NoncePair pair(std::move(pool.nonce_pair_in(entry.slot)));
  std::copy(bytes.begin(), bytes.end(), address);
  sodium_memzero(bytes.data(), bytes.size());
  return pair;
}

Bytes NoncePool::Planted::image(NoncePool& pool) {
  encoding::Writer out;
  out.raw(pool.boot_id_).u64(pool.by_hiding_.size());
  for (const Entry& entry : pool.by_age_) {
    const NonceOwner& owner = entry.owner;
    out.raw(owner.root).u64(static_cast<std::uint64_t>(owner.epoch)).raw(owner.peer);
    out.u64(static_cast<std::uint64_t>(entry.created_ms)).u64(entry.created_s);
    out.raw(ByteView(pool.slot_address(entry.slot), sizeof(NoncePair)));
  }
  return std::move(out).bytes();
}

void NoncePool::Planted::restore(NoncePool& pool, ByteView image) {
  pool.drop_all();
  encoding::Reader in(image);
  pool.boot_id_ = in.array<16>("boot id").value();
  for (std::uint64_t left = in.u64("pairs").value(); left > 0; --left) {
    NonceOwner owner{};
    owner.root = in.array<32>("root").value();
    owner.epoch = frost::Epoch{in.u64("epoch").value()};
    owner.peer = in.array<32>("peer").value();
    const auto created_ms = static_cast<std::int64_t>(in.u64("time").value());
    const std::uint64_t created_s = in.u64("second").value();
    const ByteView pair = in.raw(sizeof(NoncePair), "pair").value();
    std::copy(pair.begin(), pair.end(), pool.slot_address(pool.free_slots_.back()));
    pool.enter(owner, created_ms, created_s);
  }
}

Bytes Custody::Planted::nonce_image(Custody& custody) {
  const std::lock_guard lock(custody.pool_mutex_);
  return NoncePool::Planted::image(custody.pool_);
}

void Custody::Planted::restore_nonces(Custody& custody, ByteView image) {
  const std::lock_guard lock(custody.pool_mutex_);
  NoncePool::Planted::restore(custody.pool_, image);
}

Result<Bytes> Custody::Planted::seal_for_epoch(Custody& custody, ShareRef share,
                                               frost::Epoch epoch) {
  QUORATE_TRY(const frost::Share opened, try_share(custody.backend_, share));
  share.epoch = epoch;
  return seal_blob(custody.backend_, share_context(share), opened.secret.expose(),
                   custody.entropy_);
}

}  // namespace quorate::custody

#endif
