#include "node/cli/commands.h"

#include "crypto/base/system_entropy.h"
#include "node/ledger/ledger.h"
#include "node/replication/administer.h"
#include "node/server/database.h"
#include "node/server/directory.h"
#include "platform/sql/database.h"
#include "proto/ledger/checkpoint.h"

namespace quorate::node {

Result<std::unique_ptr<store::Store>> store_to_change(const std::filesystem::path& directory) {
  // `ledger erase` says nothing to the server while it rewrites a file of the archive.
  constexpr sql::Server::Timeouts timeouts{.wait_ms = 30'000, .idle_ms = 600'000};
  QUORATE_TRY(std::unique_ptr<store::Store> store, store_of_stopped(directory));
  sql::Database& database = store->database();
  if (database.server() == nullptr) return store;
  QUORATE_TRY(const config::NodeConfig config, read_config(directory));
  QUORATE_TRY(const replication::Own own, own_replica(directory, config));
  QUORATE_TRY(const sql::Server::Locked locked, database.server()->lock(timeouts));
  QUORATE_TRY(const ed25519::Point identity, public_identity(*store));
  QUORATE_TRY(
      const auto opened,
      ledger::Ledger::open(database, ledger::origin_of(config.quorum, config.name), identity));
  QUORATE_CHECK(replication::check_proved(database, locked.run, *opened, own));
  // Now, because the command may be killed halfway.
  SystemEntropy entropy;
  QUORATE_CHECK(replication::note_change(database, entropy));
  return store;
}

Status finish_change(store::Store& store) {
  sql::Database& database = store.database();
  if (database.server() == nullptr) return Done{};
  SystemEntropy entropy;
  Status noted = replication::note_change(database, entropy);
  // A command may take long, and the server's settings may have changed meanwhile.
  if (noted) noted = database.server()->check_lock();
  database.server()->unlock();
  if (noted) return Done{};
  return fail(noted.error().code,
              noted.error().message +
                  ". The change was made, but a failover could lose it unnoticed: run this command "
                  "again");
}

}  // namespace quorate::node
