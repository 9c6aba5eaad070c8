#include "sim/world/process.h"

#include <span>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "node/revocation/rows.h"
#include "node/store/store.h"

namespace quorate::sim {

Status NodeProcess::open(const custody::NonceLimits& limits) {
  QUORATE_TRY(store_, store::Store::open(machine_.database, machine_.files));
  custody_ = std::make_unique<custody::Custody>(machine_.token, machine_.entropy, limits);
  return Done{};
}

Status NodeProcess::open(std::unique_ptr<sql::Database> database) {
  QUORATE_TRY(store_, store::Store::open(std::move(database)));
  custody_ = std::make_unique<custody::Custody>(machine_.token, machine_.entropy);
  return Done{};
}

Status NodeProcess::start(node::PolicyFiles policy, const node::Now& now,
                          node::ClockConfirmation confirmation) {
  if (!store_) QUORATE_CHECK(open());
  const node::Parts parts{
      machine_.config,   machine_.identity, machine_.cosigner,     *store_,
      *custody_,         machine_.entropy,  custody::in_one_piece, machine_.list_limits,
      machine_.segments, machine_.replica};
  QUORATE_TRY(core_, node::Core::start(parts, std::move(policy), now, confirmation));
  return Done{};
}

Status NodeProcess::stop(const node::Now& now) {
  Status stopped = core_->stop(now);
  core_.reset();
  return stopped;
}

void NodeProcess::kill() {
  core_.reset();
  custody_.reset();
  store_.reset();
}

std::optional<node::Answer> NodeProcess::call(const ed25519::Point& client, node::Call rpc,
                                              const node::Now& now) {
  const node::ClientCall incoming{client, std::move(rpc)};
  return core_->handle(std::span(&incoming, 1), now).front();
}

namespace {

Disk::Snapshot make_new_database() {
  begin_run(0);
  Disk disk("new", 0);
  {
    const auto opened = store::Store::open("/node.db", disk);
    QUORATE_INVARIANT(opened.has_value());
    const Status result = revocation::Rows((*opened)->database()).create_tables();
    QUORATE_INVARIANT(result.has_value());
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
  static const Disk::Snapshot snapshot = make_new_database();
  return &snapshot;
}

}  // namespace quorate::sim
