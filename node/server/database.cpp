#include "node/server/database.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <thread>

#include "crypto/base/printable.h"
#include "node/replication/administer.h"
#include "node/replication/proof.h"
#include "platform/sql/database.h"
#include "platform/sql/files.h"
#include "proto/encoding/layout.h"
#include "proto/ledger/checkpoint.h"
#include "version.h"

namespace quorate::node {

namespace fs = std::filesystem;

namespace {

bool has_node_db(const fs::path& directory) {
  std::error_code unseen;
  return fs::exists(sql::newest_generation(directory / "node.db"), unseen);
}

Result<std::unique_ptr<store::Store>> open_unless_running(const fs::path& file) {
  Result<std::unique_ptr<store::Store>> opened = store::Store::open(file);
  if (opened || opened.error().message.find("database is locked") == std::string::npos)
    return opened;
  return fail(opened.error().code, "the node in " + file.parent_path().string() +
                                       " already runs, or another command is using its database: "
                                       "stop the node, or wait until that command has ended");
}

// Only a move that has barred node.db leaves a proof file. So a node.db that opens beside one is
// from a backup, and would sign other records under numbers that the replicas have used.
Result<std::unique_ptr<store::Store>> open_node_db(const fs::path& directory) {
  const fs::path file = directory / "node.db";
  if (!replication::proof_file_in(sql::real_files(), directory)) return open_unless_running(file);
  if (has_node_db(directory)) QUORATE_CHECK(store::Store::open(file));  // it may know better why
  return fail(
      Code::configuration,
      directory.string() +
          " has the proof file of a replica, so this node keeps its data in PostgreSQL, and "
          "an earlier node.db lacks what it has signed since: put `database` back into "
          "node.toml");
}

// The copy that node.db was moved to. None: the folder has no node.db, as a further replica's need
// not.
Result<std::optional<Bytes>> copy_that_node_db_names(const fs::path& directory) {
  if (!has_node_db(directory)) return std::optional<Bytes>();
  const fs::path file = directory / "node.db";
  Result<std::optional<Bytes>> copy = store::Store::moved_to(file);
  // Another command that looks at it has it locked for a moment.
  for (int tries = 0; !copy && tries < 20; ++tries) {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
    copy = store::Store::moved_to(file);
  }
  if (!copy) {
    return fail(Code::configuration,
                "can't tell whether node.db was moved to PostgreSQL: " + copy.error().message +
                    ". If a node or `quorate-node database move` is using it, let that end first");
  }
  if (*copy) return copy;
  return fail(
      Code::configuration,
      "node.toml has `database`, but " + file.string() +
          " was not moved there. To move it, take `database`, `database_password_file` and "
          "`replica` out of node.toml, and run `quorate-node database move`. If the node has "
          "moved and this file is from before, delete it");
}

Status check_whose(sql::Database& database, const config::NodeConfig& config,
                   const std::optional<Bytes>& copy) {
  QUORATE_TRY(const std::optional<replication::Origin> found, replication::origin_of(database));
  if (!found) {
    return fail(Code::configuration,
                "the database that node.toml names is empty. Correct `database`; `quorate-node "
                "database move` fills a new one from node.db. If the data is lost, replace the "
                "node: never restore a backup");
  }
  const std::string own = ledger::origin_of(config.quorum, config.name);
  if (found->origin != own) {
    return fail(Code::configuration, "the database that node.toml names belongs to another node, " +
                                         printable(found->origin) + ", and this is " + own +
                                         ": correct `database`");
  }
  if (!found->is_enabled) {
    return fail(Code::configuration,
                "the move to the database that node.toml names is not finished: run `quorate-node "
                "database move` again, in the folder where it began");
  }
  if (copy && !std::ranges::equal(*copy, found->copy)) {
    return fail(Code::configuration,
                "the database that node.toml names is not the copy that node.db was moved to, and "
                "only one copy of a node may ever run: correct `database`");
  }
  return Done{};
}

Result<std::string> name_of_replica(const std::optional<config::DatabaseSettings>& settings) {
  if (settings && !settings->replica.empty()) return settings->replica;
  std::array<char, 256> host{};
  (void)::gethostname(host.data(), host.size() - 1);  // without one, the empty name is refused
  return replica_name_of_host(host.data());
}

}  // namespace

Result<std::unique_ptr<store::Store>> open_store(const fs::path& directory,
                                                 const config::NodeConfig& config) {
  if (!config.database) return open_node_db(directory);
  QUORATE_TRY(const std::optional<Bytes> copy, copy_that_node_db_names(directory));
  QUORATE_TRY(std::unique_ptr<sql::Database> database,
              postgres::open(postgres_settings(directory, *config.database)));
  QUORATE_CHECK(database->server()->connect());
  QUORATE_CHECK(check_whose(*database, config, copy));
  return store::Store::open(std::move(database));
}

postgres::Settings postgres_settings(const fs::path& directory,
                                     const config::DatabaseSettings& settings) {
  const Result<std::string> replica = name_of_replica(settings);
  return {settings.url,
          settings.password_file.empty() ? fs::path() : directory / settings.password_file,
          directory, replica ? "quorate-node " + *replica : "quorate-node"};
}

Result<replication::Own> own_replica(const fs::path& directory, const config::NodeConfig& config) {
  QUORATE_TRY(std::string name, name_of_replica(config.database));
  return replication::Own{std::move(name), std::string(version), directory};
}

// Without the domain, which a machine has or lacks depending on its network.
Result<std::string> replica_name_of_host(std::string_view host) {
  std::string name(host.substr(0, host.find('.')));
  for (char& c : name) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    if (c == '_') c = '-';
  }
  if (encoding::is_name(name)) return name;
  return fail(Code::configuration, "this machine's name, \"" + printable(host) +
                                       "\", is not a valid replica name: set `replica` in "
                                       "node.toml, or give `database move` the option --replica");
}

Result<OpenFile> lock_replica_folder(const fs::path& directory) {
  const fs::path file = directory / replica_lock_file;
  // It is never removed: two processes could then lock two files of this name.
  OpenFile lock(::open(file.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600));
  if (lock.number() < 0) return cannot("write", file.string());
  struct flock all{};
  all.l_type = F_WRLCK;
  all.l_whence = SEEK_SET;
  if (::fcntl(lock.number(), F_SETLK, &all) == 0) return lock;
  if (errno != EACCES && errno != EAGAIN) return cannot("lock", file.string());
  return fail(Code::io, "another process runs in " + directory.string() +
                            ": stop it first. Each replica needs a folder of its own");
}

}  // namespace quorate::node
