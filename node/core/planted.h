// Deliberate bugs that test builds can switch on, to show that the tests detect them
// (crypto/base/plant.h). None of this code is compiled into a release.

#pragma once

#include "node/core/signing.h"
#include "node/custody/planted.h"

#if QUORATE_PLANT
namespace quorate::node {

struct PlantedInCore {
  // `receipt_before_commit`: creates receipts before the batch is durable, and hands them out even
  // if the commit fails.
  static void commit_batch(Signing& signing, Signing::Batch& batch, const Now& now, Slots& slots);

  // `nonces_on_disk`: saves secret nonce pairs in the database, and restores them at startup.
  static void save_nonces(store::Store& store, custody::Custody& custody);
  static void restore_nonces(store::Store& store, custody::Custody& custody);

  // `old_epoch_with_new_share`: at startup, adopts the newest share even if its ceremony has no
  // signed transcript, and checks partial signatures against that share.
  static Status take_confirmed_shares(Roots& roots, const Parts& parts);
};

}  // namespace quorate::node
#endif
