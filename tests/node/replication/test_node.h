// A node of two replicas, `a` and `b`, that both serve; and as much around a Replica as a core is.

#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "node/replication/administer.h"
#include "node/replication/replica.h"
#include "tests/node/replication/memory_disk.h"
#include "tests/node/replication/test_server.h"
#include "tests/support/result.h"
#include "tests/support/seeded_entropy.h"
#include "tests/support/temporary_folder.h"

namespace quorate::replication {

using testing::MemoryDisk;
using testing::TestConnection;
using testing::TestServer;
using Turn = Replica::LockedTransaction;
using States = std::map<std::string, std::string>;

inline constexpr const char* test_origin = "demo/alpha";
inline constexpr ledger::Hash usual_settings{1};
inline constexpr ledger::Hash other_settings{2};

MATCHER_P2(FailsSaying, code, words,
           "fails with " + std::string(name(code)) + ", saying " + std::string(words)) {
  return !arg.has_value() && arg.error().code == code &&
         arg.error().message.find(words) != std::string::npos;
}

// A replica's machine, and its process while one runs.
class Machine {
 public:
  // Both references outlive it.
  Machine(std::string name, std::uint64_t seed, TestServer& server, const std::uint64_t& time_ms);

  // Another process in place of any that runs, which has had no turn yet.
  Status start();
  void kill();
  // For this process and later ones.
  void lead_to(TestServer& server);

  Result<Turn> begin(Length length = Length::usual);
  // A whole turn. The work gets a transaction; without work the turn only reads.
  Result<Turn> turn(const std::function<Status()>& work = {});
  // Turns that add a record, that write to a table, and that make `settings` the node's.
  Result<Turn> record();
  Result<Turn> change(const std::string& table);
  Result<Turn> reload(const ledger::Hash& new_settings);

  // Within a turn.
  Status commit(const std::function<Status()>& work);
  Status append_record();

  Own own() const { return {name_, "1.2.3", "node"}; }
  std::string proof_name() const { return "replica-" + name_ + ".proof"; }
  TestConnection& database() { return *database_; }
  ledger::Ledger& ledger() { return *ledger_; }
  Replica& replica() { return *replica_; }
  // The code of the fault for which it refuses; empty: none.
  wire::HealthCode refusing_fault() const;
  States states() const;

  MemoryDisk disk;
  ledger::Hash settings = usual_settings;
  std::int64_t clock_offset_ms = 0;

 private:
  friend class Command;

  std::string name_;
  testing::SeededEntropy entropy_;
  TestServer* server_;
  const std::uint64_t& time_ms_;
  std::unique_ptr<TestConnection> database_;
  std::unique_ptr<ledger::Ledger> ledger_;
  std::unique_ptr<Replica> replica_;
};

// An operator's command on a machine: it has the lock, and no Replica.
class Command {
 public:
  Command(Machine& machine, TestServer& server);

  // As the node would, but no replica hears of it.
  Status record();

  TestConnection database;
  sql::Server::Locked locked;
  std::unique_ptr<ledger::Ledger> ledger;
  Entropy& entropy;
};

class TestNode : public ::testing::Test {
 protected:
  TestNode();

  // A server with the node's tables, as a move leaves it before it enables them.
  TestServer& unfinished_server();
  TestServer& copy_of(TestServer& server);
  TestServer& snapshot_of(TestServer& server);
  // Without a process.
  Machine& new_machine(const std::string& name);
  Machine& started_machine(const std::string& name);

  // Each takes turns until nothing more changes.
  static void settle(const std::vector<Machine*>& machines);
  void lead_both_to(TestServer& server);
  // `quorate-node database accept`
  Status accept(TestServer& server, const std::string& name);
  // What a command on that machine asks before it writes.
  static Status check_command(Machine& machine, TestServer& server);
  States listed_at(TestServer& server);
  void pass_ms(std::uint64_t duration_ms) { time_ms_ += duration_ms; }

 private:
  std::filesystem::path new_file() const;

  testing::TemporaryFolder folder_;
  std::uint64_t time_ms_ = 1'700'000'000'000;
  std::vector<std::unique_ptr<TestServer>> servers_;
  std::vector<std::unique_ptr<Machine>> machines_;

 protected:
  TestServer& primary_ = unfinished_server();
  Machine& a_ = new_machine("a");
  Machine& b_ = new_machine("b");
};

}  // namespace quorate::replication
