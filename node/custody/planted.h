// The simulator demonstrates that it detects bugs by enabling deliberate ones
// (crypto/base/plant.h). This header declares the code of this module's planted bugs, and other
// operations on the nonce pool that only the simulator may perform. Release builds contain none of
// it.

#pragma once

#include "node/custody/custody.h"
#include "planting.h"

#if QUORATE_PLANT
namespace quorate::custody {

struct NoncePool::Planted {
  // Implements `nonce_kept_after_use`: returns a copy of the nonce pair, and leaves the original in
  // the pool for up to one more second.
  static frost::NoncePair take_a_copy(NoncePool& pool, const frost::Commitment& commitment,
                                      const Clocks& clocks);
  // These serialize the whole pool, including its secrets, and restore it.
  static Bytes image(NoncePool& pool);
  static void restore(NoncePool& pool, ByteView image);
};

struct Custody::Planted {
  // These implement `nonces_on_disk`, and simulate a machine resumed from a memory snapshot.
  static Bytes nonce_image(Custody& custody);
  static void restore_nonces(Custody& custody, ByteView image);
  // Implements `old_epoch_with_new_share`: seals the same share again as if it belonged to `epoch`.
  static Result<Bytes> seal_for_epoch(Custody& custody, ShareRef share, frost::Epoch epoch);
};

}  // namespace quorate::custody
#endif
