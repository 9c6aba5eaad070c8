// The bodies of this module's planted bugs (crypto/base/plant.h), and what else only the simulator
// may do to a pool of nonces. Empty in a release.

#pragma once

#include "node/custody/custody.h"
#include "planting.h"

#if QUORATE_PLANT
namespace quorate::custody {

struct NoncePool::Planted {
  // nonce_kept_after_use: the pair goes when its answer has been on its way for a second.
  static frost::NoncePair take_a_copy(NoncePool& pool, const frost::Commitment& commitment,
                                      const Clocks& clocks);
  // The whole pool as bytes, and a pool from such bytes.
  static Bytes image(NoncePool& pool);
  static void restore(NoncePool& pool, ByteView image);
};

// nonces_on_disk; and a machine that is resumed from an image of its memory.
struct Custody::Planted {
  static Bytes nonce_image(Custody& custody);
  static void restore_nonces(Custody& custody, ByteView image);
  // old_epoch_with_new_share: the same share, sealed as one of that epoch.
  static Result<Bytes> seal_for_epoch(Custody& custody, ShareRef share, frost::Epoch epoch);
};

}  // namespace quorate::custody
#endif
