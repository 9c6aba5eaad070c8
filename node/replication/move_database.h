// Moves a stopped node from node.db to a database server. An old copy of a node must never run,
// since it has forgotten what was signed. So the steps have this order, all under the server's
// lock:
//
//   1. copy all tables into the database, which no replica serves from yet
//   2. compare them, and verify the whole ledger there
//   3. bar node.db for every release: from here on there is no way back
//   4. enable the database
//   5. have the settings name it
//   6. replace node.db by a barred file without data
//
// Wherever it fails or is killed, the same call finishes it. Before step 3 it then begins afresh,
// because the node may have run on its file meanwhile.

#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>

#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"
#include "node/replication/replica.h"
#include "node/store/store.h"

namespace quorate::replication {

enum class MoveStage { copying, comparing, verifying };

struct MovePlan {
  std::filesystem::path file;  // node.db, reached through the database's files()
  std::string origin;          // of the node's ledger
  Own first;                   // the replica that this folder becomes
  std::uint64_t now_ms = 0;
  // The settings name this database and this replica already: the node may have run there.
  bool is_configured = false;

  // Reads the node's public key from a store.
  std::function<Result<ed25519::Point>(store::Store&)> identity_of;
  // Step 5; durable when it returns. It is called again by each later attempt.
  std::function<Status()> write_settings;
  // In rows, and in leaves while it verifies. Each stage begins with `done` = 0.
  std::function<void(MoveStage, std::uint64_t done, std::uint64_t all)> progress;
};

struct Moved {
  std::uint64_t records = 0;  // of the ledger
  bool was_done = false;      // an earlier call had come as far as step 6
};

// `database` has a server(). Each error ends by saying where the node stands.
//   configuration      as Server::connect(); there is no file, or it is from before a move; the
//                      database holds something else than an unfinished copy of this file; the file
//                      was barred for another database
//   ledger_rewritten   the ledger does not verify
//   busy               another process keeps the server's lock
//   io                 the disk or the server; the node runs
Result<Moved> move_to(std::unique_ptr<sql::Database> database, const MovePlan& plan,
                      Entropy& entropy);

}  // namespace quorate::replication
