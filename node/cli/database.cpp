// database move, database status and database accept.

#include <algorithm>
#include <iostream>

#include <nlohmann/json.hpp>

#include "crypto/base/printable.h"
#include "crypto/base/system_entropy.h"
#include "node/cli/change.h"
#include "node/cli/commands.h"
#include "node/cli/node_process.h"
#include "node/replication/administer.h"
#include "node/replication/move_database.h"
#include "node/replication/proof.h"
#include "node/server/clocks.h"
#include "node/server/database.h"
#include "node/server/directory.h"
#include "node/setup/drop_ins.h"
#include "platform/sql/database.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/layout.h"
#include "proto/ledger/checkpoint.h"
#include "proto/status/overview.h"

namespace quorate::node {

namespace fs = std::filesystem;

namespace {

constexpr sql::Server::Timeouts timeout_for_replicas{.wait_ms = 15'000, .idle_ms = 10'000};

// Names each stage, and each tenth of a long one.
class MoveReporter {
 public:
  void operator()(replication::MoveStage stage, std::uint64_t done, std::uint64_t all) {
    constexpr std::uint64_t worth_telling = 50'000;
    if (std::exchange(stage_, stage) != stage) {
      tenth_ = 0;
      print_notice(move_stage_text(stage));
    }
    if (all < worth_telling || done >= all || done * 10 / all == tenth_) return;
    tenth_ = done * 10 / all;
    print_notice(std::to_string(done) + " of " + std::to_string(all) +
                 (stage == replication::MoveStage::verifying ? " leaves" : " rows"));
  }

 private:
  static const char* move_stage_text(replication::MoveStage stage) {
    switch (stage) {
      case replication::MoveStage::copying: return "copying the tables";
      case replication::MoveStage::comparing: return "comparing the copy with node.db";
      case replication::MoveStage::verifying: break;
    }
    return "verifying the ledger in the copy";
  }

  std::optional<replication::MoveStage> stage_;
  std::uint64_t tenth_ = 0;
};

// A file that was named on the command line, as node.toml names it. Links stay links: a service
// manager may point one at a new secret.
std::string as_seen_from(const fs::path& directory, const std::string& typed) {
  std::error_code ignored;
  const fs::path file = fs::absolute(typed, ignored).lexically_normal();
  const fs::path within =
      file.lexically_relative((fs::absolute(directory, ignored) / "").lexically_normal());
  return (within.empty() || *within.begin() == ".." ? file : within).string();
}

// Under another name the folder would pass for another replica, and all would wait for this one.
Status check_keeps_name(const Arguments& arguments, const config::NodeConfig& config) {
  if (!config.database || arguments.replica.empty()) return Done{};
  const Result<replication::Own> own = own_replica(arguments.directory, config);
  if (!own || own->name == arguments.replica) return Done{};
  // The host's name is only a default until a replica has run under it.
  std::error_code ignored;
  if (config.database->replica.empty() && !fs::exists(replication::proof_file_of(*own), ignored)) {
    return Done{};
  }
  return fail(Code::usage, "this folder is the replica " + own->name + ", and --replica " +
                               arguments.replica +
                               " would rename it: check the folder, or leave --replica out");
}

// What the command line leaves out stays as node.toml has it.
Result<config::DatabaseSettings> settings_to_move_to(const Arguments& arguments,
                                                     config::NodeConfig config) {
  QUORATE_CHECK(postgres::check_url(arguments.url));
  if (!arguments.replica.empty() && !encoding::is_name(arguments.replica)) {
    return fail(Code::usage,
                "--replica takes a name of up to 63 lower-case letters, digits and hyphens, which "
                "does not begin with a hyphen");
  }
  config::DatabaseSettings wanted = config.database.value_or(config::DatabaseSettings{});
  if (config.database && wanted.url != arguments.url) {
    return fail(
        Code::configuration,
        "`database` in node.toml differs from --to. If the node has moved already, use "
        "PostgreSQL's own tools to move it to another server. If not, remove that key first");
  }
  QUORATE_CHECK(check_keeps_name(arguments, config));
  wanted.url = arguments.url;
  if (!arguments.password_file.empty())
    wanted.password_file = as_seen_from(arguments.directory, arguments.password_file);
  if (!arguments.replica.empty()) wanted.replica = arguments.replica;
  // Always written, so that a machine that is renamed makes no new replica.
  config.database = wanted;
  QUORATE_TRY(const replication::Own own, own_replica(arguments.directory, config));
  wanted.replica = own.name;
  return wanted;
}

Result<std::string> with_database(std::string text, const fs::path& directory,
                                  const config::DatabaseSettings& wanted) {
  const auto put = [&](std::string_view key, const std::string& value) -> Status {
    if (value.empty()) return Done{};
    QUORATE_TRY(text, setup::with_top_key(text, (directory / "node.toml").string(), key,
                                          settings::in_quotes(value)));
    return Done{};
  };
  // Each new key comes to stand before the earlier ones.
  QUORATE_CHECK(put("replica", wanted.replica));
  QUORATE_CHECK(put("database_password_file", wanted.password_file));
  QUORATE_CHECK(put("database", wanted.url));
  return text;
}

void print_moved(const Arguments& arguments, const replication::MovePlan& plan,
                 const replication::Moved& moved) {
  if (arguments.as_json) {
    return print_json_line({{"result", moved.was_done ? "unchanged" : "moved"},
                            {"records", moved.records},
                            {"replica", plan.first.name}});
  }
  std::cout << plan.origin << (moved.was_done ? " has moved already" : " has moved")
            << ": its data is in PostgreSQL, with a ledger of " << moved.records << " records.\n"
            << "This folder is its replica " << plan.first.name << ". Start it as usual.\n"
            << "node.db is empty now. No backup of it may ever run again.\n";
}

struct Replicas {
  std::vector<wire::ReplicaHealth> all;
  std::uint64_t server_s = 0;
  Bytes run;  // of the server
};

// Only the lock tells the server's run and its clock.
Result<Replicas> read_replicas(sql::Database& database) {
  QUORATE_TRY(const sql::Server::Locked locked, database.server()->lock(timeout_for_replicas));
  Result<std::vector<wire::ReplicaHealth>> all =
      replication::list(database, locked.run, locked.time_ms);
  database.server()->unlock();
  if (!all) return Unexpected(all.error());
  for (wire::ReplicaHealth& replica : *all) {
    replica.name = printable(replica.name);
    replica.release = printable(replica.release);
  }
  return Replicas{*std::move(all), locked.time_ms / 1000, locked.run};
}

std::string table_of(const Replicas& seen) {
  std::size_t name_width = 0;
  std::size_t release_width = 0;
  for (const wire::ReplicaHealth& replica : seen.all) {
    name_width = std::max(name_width, replica.name.size() + 2);
    release_width = std::max(release_width, replica.release.size() + 2);
  }
  std::string out;
  for (const wire::ReplicaHealth& replica : seen.all) {
    out.append("  ").append(replica.name).append(name_width - replica.name.size(), ' ');
    out.append(replica.release).append(release_width - replica.release.size(), ' ');
    out.append(status::format_state(replica, seen.server_s)).append("\n");
  }
  return out;
}

// The gravest thing that there is to do.
std::string advice_for(const Replicas& seen, const std::string& directory) {
  const auto has = [&](wire::ReplicaState state) {
    return std::ranges::count(seen.all, state, &wire::ReplicaHealth::state) > 0;
  };
  if (has(wire::ReplicaState::halted)) {
    return "The database lacks commits that a replica has acted on, so the node signs nothing. "
           "Bring back the\ndatabase that has them. That replica's log says what is missing.\n";
  }
  if (has(wire::ReplicaState::silent)) {
    return "After each start of the database's server, and for each new replica, all wait for the "
           "silent ones.\nStart them. If one is gone for good: `quorate-node database accept " +
           directory + " NAME`.\n";
  }
  if (has(wire::ReplicaState::other_settings))
    return "Give all replicas the same policy and people, and reload each of them.\n";
  if (has(wire::ReplicaState::clock_off))
    return "Check `timedatectl` on that machine, and on the database's.\n";
  return "";
}

Status check_is_replica(const Replicas& seen, const std::string& name) {
  const auto found = std::ranges::find(seen.all, name, &wire::ReplicaHealth::name);
  if (found == seen.all.end()) {
    std::vector<std::string> names;
    names.reserve(seen.all.size());
    for (const wire::ReplicaHealth& replica : seen.all) names.push_back(replica.name);
    return fail(Code::usage, "the node has no replica " + printable(name) +
                                 "; its replicas are: " + joined_or(names, "none"));
  }
  return Done{};
}

}  // namespace

Result<int> move_database(const Arguments& arguments) {
  const fs::path directory = arguments.directory;
  QUORATE_TRY(const OpenFile files_lock, lock_directory(directory));
  QUORATE_TRY(const setup::Folder now, setup::load_folder(directory));
  QUORATE_TRY(const config::DatabaseSettings wanted, settings_to_move_to(arguments, now.config));
  // Tried now: once node.db is barred, it is too late to find that node.toml can't take the keys.
  QUORATE_TRY(const std::string text, with_database(now.texts.at("node.toml"), directory, wanted));
  const setup::Changes changes = {{"node.toml", text}};
  QUORATE_TRY(const setup::Folder then, setup::load_folder(directory, changes));
  QUORATE_TRY(const std::optional<NodeProcess> running, NodeProcess::find(directory));
  if (running) {
    return fail(Code::usage, "the node is running, as process " + std::to_string(running->pid()) +
                                 ": stop it first");
  }
  QUORATE_TRY(const OpenFile replica_lock, lock_replica_folder(directory));
  replication::MovePlan plan;
  plan.file = directory / "node.db";
  plan.origin = ledger::origin_of(now.config.quorum, now.config.name);
  QUORATE_TRY(plan.first, own_replica(directory, then.config));
  plan.now_ms = read_clocks().wall_ms;
  plan.is_configured = now.config.database && now.config.database->replica == wanted.replica;
  plan.identity_of = public_identity;
  plan.progress = MoveReporter();
  plan.write_settings = [&]() -> Status {
    // A move may take hours, and an editor takes no lock.
    QUORATE_TRY(const std::string newest, read_text(directory / "node.toml"));
    QUORATE_TRY(const std::string changed, with_database(newest, directory, wanted));
    return setup::write(directory, {{"node.toml", changed}});
  };
  QUORATE_TRY(auto database, postgres::open(postgres_settings(directory, wanted)));
  SystemEntropy entropy;
  QUORATE_TRY(const replication::Moved moved,
              replication::move_to(std::move(database), plan, entropy));
  print_moved(arguments, plan, moved);
  return 0;
}

Result<int> show_database(const Arguments& arguments) {
  QUORATE_TRY(const config::NodeConfig config, read_config(arguments.directory));
  Replicas seen;
  if (config.database) {
    QUORATE_TRY(const auto store, open_store(arguments.directory, config));
    QUORATE_TRY(seen, read_replicas(store->database()));
  }
  if (arguments.as_json) {
    nlohmann::json all = nlohmann::json::array();
    for (const wire::ReplicaHealth& replica : seen.all) {
      all.push_back({{"name", replica.name},
                     {"state", replica.state.text()},
                     {"release", replica.release},
                     {"heard", replica.heard_s}});
    }
    print_json_line({{"node", config.name},
                     {"database", config.database ? "postgresql" : "sqlite"},
                     {"replicas", all}});
  } else if (config.database) {
    std::cout << config.name << " keeps its data in " << utf8::printable(config.database->url)
              << (seen.all.empty() ? ". It has no replica now.\n" : ". Its replicas:\n")
              << table_of(seen) << advice_for(seen, arguments.directory);
  } else {
    std::cout << config.name << " is set to keep its data in node.db, and has no replicas.\n";
  }
  const bool is_served = !config.database || std::ranges::any_of(seen.all, status::is_serving);
  return is_served ? 0 : exit_refused;
}

Result<int> accept_loss_of_replica(const Arguments& arguments) {
  QUORATE_TRY(const config::NodeConfig config, read_config(arguments.directory));
  if (!config.database) {
    return fail(Code::usage, config.name + " keeps its data in node.db, and has no replicas");
  }
  QUORATE_TRY(const auto store, open_store(arguments.directory, config));
  sql::Database& database = store->database();
  QUORATE_TRY(const Replicas seen, read_replicas(database));
  QUORATE_CHECK(check_is_replica(seen, arguments.replica));
  const std::string& name = arguments.replica;
  std::cout << "The replicas of " << config.name << ":\n"
            << table_of(seen) << "The others will no longer wait for " << name
            << " to prove that the database has all that it knows.\n"
               "It may be the only one that knows. If the database was restored, or a standby that "
               "lagged was\npromoted, the node then forgets what it has signed: it may exceed its "
               "limits and sign for revoked\npeople, and auditors will find its ledger rewritten.\n"
               "Go on only if "
            << name << " is gone for good, and the database has lost no commit since it ran.\n"
            << std::flush;
  if (!arguments.is_answered) {
    QUORATE_TRY(const bool agrees, is_confirmed(std::cout, "remove the replica " + name));
    if (!agrees) return exit_refused;
  }
  // Only now: no replica waits for a person's answer.
  QUORATE_TRY(const sql::Server::Locked locked, database.server()->lock(timeout_for_replicas));
  if (locked.run != seen.run) {
    database.server()->unlock();
    return fail(
        Code::io,
        "the database was restarted, restored or replaced after the list above was read, so no "
        "replica was removed: make sure that it has lost no commit, and run this command again");
  }
  const Status struck = replication::strike_off(database, name, locked.time_ms);
  database.server()->unlock();
  QUORATE_CHECK(struck);
  std::cout << name << " is struck off: the others no longer wait for it.\n";
  return 0;
}

}  // namespace quorate::node
