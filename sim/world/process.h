// One node without its program: the real core over the real store and custody, put together from
// what outlives a crash. For simulators and tests; the one that serves people is
// node/server/run.cpp.
//
//   NodeProcess process({config, "/node.db", disk, token, entropy, identity, cosigner});
//   QUORATE_CHECK(process.start(policy, now));
//   process.call(client, node::Describe{}, now);
//   process.kill();                        // memory is gone; disk and token are as they were
//   QUORATE_CHECK(process.start(policy, now));

#pragma once

#include <filesystem>
#include <memory>
#include <optional>

#include "node/core/core.h"
#include "sim/world/disk.h"

namespace quorate::sim {

// All of it outlives the process.
struct Machine {
  const config::NodeConfig& config;
  std::filesystem::path database;
  sql::Files& files;
  custody::Backend& token;
  Entropy& entropy;
  const ed25519::SigningKey& identity;
  const ed25519::SigningKey& cosigner;
  statement::Limits list_limits{};
  ledger::SegmentShape segments{};
  std::optional<replication::Own> replica{};
};

class NodeProcess {
 public:
  explicit NodeProcess(Machine machine) : machine_(std::move(machine)) {}

  // Store and custody alone, for whoever has something to put in before the core reads it.
  Status open(const custody::NonceLimits& limits = {});
  // The same for a replica, over its connection to the database.
  Status open(std::unique_ptr<sql::Database> database);
  // Opens what is not open. Where it fails, what was opened stays so until kill().
  Status start(node::PolicyFiles policy, const node::Now& now,
               node::ClockConfirmation confirmation = node::ClockConfirmation::none);
  // The core ends as it does at SIGTERM; store and custody stay open.
  Status stop(const node::Now& now);
  void kill();

  bool is_up() const { return core_ != nullptr; }
  // Nothing: it waits for a provider's keys, or is a look that ends in
  // core().take_validation_actions().
  std::optional<node::Answer> call(const ed25519::Point& client, node::Call rpc,
                                   const node::Now& now);

  const Machine& machine() const { return machine_; }
  node::Core& core() { return *core_; }
  store::Store& store() { return *store_; }
  custody::Custody& custody() { return *custody_; }

 private:
  Machine machine_;
  std::unique_ptr<store::Store> store_;
  std::unique_ptr<custody::Custody> custody_;
  std::unique_ptr<node::Core> core_;
};

// A disk whose "/node.db" has all its tables and no rows. Making the tables costs more than all
// else in a start, so it is done once in a process, and runs share the pages.

// For Disk::restore(). Null under a planted bug that would make another file. The first call is a
// run of its own: it must come before begin_run().
const Disk::Snapshot* disk_with_new_database();

}  // namespace quorate::sim
