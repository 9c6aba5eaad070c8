// The bodies of this module's planted bugs (crypto/base/plant.h). Empty in a release.

#pragma once

#include "node/core/signing.h"
#include "node/custody/planted.h"

#if QUORATE_PLANT
namespace quorate::node {

struct PlantedInCore {
  // receipt_before_commit: receipts are made while their batch may still be lost, and given out
  // whatever becomes of it.
  static void commit_batch(Signing& signing, Signing::Batch& batch, const Now& now, Slots& slots);

  // nonces_on_disk: the pairs are kept like everything else.
  static void save_nonces(store::Store& store, custody::Custody& custody);
  static void restore_nonces(store::Store& store, custody::Custody& custody);

  // old_epoch_with_new_share: a start takes the newest share that it finds, certified or not, and
  // checks its partials against that share.
  static Status take_confirmed_shares(Roots& roots, const Parts& parts);
};

}  // namespace quorate::node
#endif
