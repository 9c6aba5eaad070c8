#include "sim/world/new_database.h"

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "node/revocation/rows.h"
#include "node/store/store.h"

namespace quorate::sim {
namespace {

Disk::Snapshot make_new_database() {
  begin_run(0);
  Disk disk("new", 0);
  {
    const auto opened = store::Store::open("/node.db", disk);
    QUORATE_INVARIANT(opened.has_value());
    const Status made = node::trust::Rows((*opened)->database()).create_tables();
    QUORATE_INVARIANT(made.has_value());
  }
  const Status synced = disk.sync_folder();
  QUORATE_INVARIANT(synced.has_value());
  return disk.durable_copy()->snapshot();
}

}  // namespace

const Disk::Snapshot* disk_with_new_database() {
  if (QUORATE_PLANTED(rollback_journal)) return nullptr;
  if (QUORATE_PLANTED(unchecked_journal_mode)) return nullptr;
  if (QUORATE_PLANTED(synchronous_normal)) return nullptr;
  if (QUORATE_PLANTED(late_commit)) return nullptr;
  static const Disk::Snapshot made = make_new_database();
  return &made;
}

}  // namespace quorate::sim
