// Where a node's data is: in node.db, or on the PostgreSQL server that `database` of node.toml
// names.

#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "crypto/base/result.h"
#include "node/config/config.h"
#include "node/replication/replica.h"
#include "node/store/store.h"
#include "platform/os/open_file.h"
#include "platform/postgres/postgres.h"

namespace quorate::node {

// Without `database` it opens node.db, or makes one. With it, it connects to the server, takes no
// lock and writes nothing. It then fails with the cause and the way out:
//   configuration   as Server::connect(); the database is empty, another node's, or the copy of a
//                   move that is not finished; the folder has a node.db that was not moved
//   io              the server can't be reached or is read-only, which may pass
Result<std::unique_ptr<store::Store>> open_store(const std::filesystem::path& directory,
                                                 const config::NodeConfig& config);

postgres::Settings postgres_settings(const std::filesystem::path& directory,
                                     const config::DatabaseSettings& settings);

// The replica that runs in this folder: named by `replica`, or else after the machine. Fails with
// `configuration` where the machine's name gives none.
Result<replication::Own> own_replica(const std::filesystem::path& directory,
                                     const config::NodeConfig& config);
// A host's name up to its first dot, in lower case and with - for _. Fails as own_replica().
Result<std::string> replica_name_of_host(std::string_view host);

// A running replica holds a write lock of fcntl() on this file of its folder, as a node on SQLite
// does on node.db. So F_GETLK names its process.
inline constexpr const char* replica_lock_file = "replica.lock";
// Takes that lock, until this process closes any descriptor of the file. Fails with `io`, also
// where another process has it.
Result<OpenFile> lock_replica_folder(const std::filesystem::path& directory);

}  // namespace quorate::node
