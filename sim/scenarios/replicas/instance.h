// One simulated database server: a SQLite file on a disk of its own, one lock, and a synchronous
// standby. All its connections (connection.h) share that one open file. That is sound since only the
// holder of the lock has a transaction, which is rolled back before anybody else gets the lock.

#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/audit/frontier.h"
#include "platform/sql/database.h"
#include "sim/scenarios/replicas/oracle.h"
#include "sim/world/disk.h"

namespace quorate::sim::replicated {

inline constexpr const char* database_file = "/node.db";

class Connection;

// What a dump or a standby holds.
struct Copy {
  Disk::Snapshot disk;
  audit::Frontier ledger{};  // as far as the oracle has heard of it
};

class Instance {
 public:
  // No other instance of the run has this name. The oracle outlives it.
  Instance(Seed seed, std::string name, const Copy& copy, Oracle& oracle);
  Instance(const Instance&) = delete;
  Instance& operator=(const Instance&) = delete;
  ~Instance();

  const std::string& name() const { return name_; }
  // All that is committed.
  Copy copy() const { return {disk_.snapshot(), ledger_}; }

  // Nobody holds the lock, and the standby has everything.
  bool is_quiet() const { return is_up_ && holder_ == nullptr && !standby_; }

  // Ends all connections. Nothing that was committed is lost.
  void stop();
  void start();

  // Meanwhile each wait for the standby is cancelled: the commit is visible, and reported as failed.
  void lose_standby();
  // It catches up with the next commit.
  void regain_standby() { is_standby_away_ = false; }
  // It has each commit that was reported as done.
  Copy standby() const { return standby_ ? *standby_ : copy(); }

 private:
  friend class Connection;

  void follow_ledger();

  std::string name_;
  Oracle& oracle_;
  Disk disk_;
  std::unique_ptr<store::Database> file_;
  audit::Frontier ledger_;
  bool is_up_ = true;
  std::uint64_t starts_ = 1;
  bool is_standby_away_ = false;
  std::optional<Copy> standby_;  // none: it has everything
  std::vector<Connection*> connections_;
  Connection* holder_ = nullptr;  // of the lock
};

}  // namespace quorate::sim::replicated
