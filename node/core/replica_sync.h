// Replica sync. Several processes can run one node on a shared database, and each caches state that
// the others may change. `Core::ReplicaSync` therefore wraps each operation of the core in a locked
// transaction (`LockedTransaction` in node/replication/replica.h). It takes the database server's
// lock, reloads what other replicas have changed, and runs the same code as a standalone node. The
// result is released only if the locked transaction ends successfully.
//
// A replica serves only while its settings match those in force for the node. This header is
// internal to node/core.

#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "node/core/core.h"
#include "node/replication/replica.h"
#include "platform/sql/database.h"

namespace quorate::node {

// Holds the database lock, so that no other replica writes while a starting core checks the ledger.
// It does nothing if the database has no server.
class LockForStart {
 public:
  static Result<LockForStart> take(sql::Database& database);
  LockForStart(LockForStart&& other) noexcept : server_(std::exchange(other.server_, nullptr)) {}
  LockForStart& operator=(LockForStart&&) = delete;
  LockForStart(const LockForStart&) = delete;
  LockForStart& operator=(const LockForStart&) = delete;
  ~LockForStart();

 private:
  explicit LockForStart(sql::Server* server) : server_(server) {}
  sql::Server* server_;
};

class Core::ReplicaSync {
 public:
  // The core must already have its policy. Fails with the errors of `Replica::open()`.
  static Result<std::unique_ptr<ReplicaSync>> open(Core& core,
                                                   ClockConfirmation clock_confirmation);

  // Tries to begin serving. Fails only with `clock_behind` or `ledger_rewritten`, which would also
  // stop a standalone node. After any other error, later operations retry the start.
  Status try_to_start(const Now& now);

  // See the `Core` methods of the same names.
  Slots handle(std::span<const ClientCall> calls, const Now& now, std::vector<RsaWork>* deferred,
               std::vector<PostponedStep>* postponed);
  std::optional<Answer> handle_acme(const ClientCall& incoming, const Now& now);
  bool maintain(const Now& now);
  wire::Health report_health(const Now& now);
  Status stop(const Now& now);
  bool take_replica_changes() { return std::exchange(has_replica_changes_, false); }
  // Makes this policy and configuration the node's settings. Other replicas stop serving until they
  // have the same settings.
  Status take_policy(PolicyFiles files, const config::NodeConfig& config, const Now& now);

  // The core calls these two while the lock is held. `set_settings()` also needs an open
  // transaction.
  Status set_settings() { return replica_->set_settings(settings_); }
  void add_health(wire::Health& health, const Describe& call) const;

 private:
  using LockedTransaction = replication::Replica::LockedTransaction;
  using Work = std::function<Status(const LockedTransaction& transaction)>;

  ReplicaSync(Core& core, std::unique_ptr<replication::Replica> replica,
              ClockConfirmation clock_confirmation);

  // Runs `work` under the database lock. If this fails, the results of `work` must not be released.
  Status in_locked_transaction(replication::Length length, const Now& now, const Work& work);
  // Like `in_locked_transaction()`, but first ensures that this replica has the node's settings, is
  // up to date, and has recorded its start.
  Status serve(replication::Length length, const Now& now, const Work& work);
  Status prepare_to_serve(const LockedTransaction& transaction, const Now& now);
  Status read_again(const Now& now);
  Status follow_ledger();
  Status write_start(const Now& now);

  Answer answer_unserved(const ClientCall& incoming, const Error& reason, const Now& now) const;
  wire::Health health_unserved(const Error& reason, const Now& now) const;

  Core& core_;
  std::unique_ptr<replication::Replica> replica_;
  ClockConfirmation confirmation_;
  encoding::Hash settings_;
  replication::Stale stale_;  // cached state that still has to be reloaded
  bool has_started_ = false;
  // Whether a reload came before the start. The replica then imposes its settings even if other
  // replicas are running.
  bool was_reloaded_ = false;
  bool ends_with_stop_ = false;
  // False after a locked transaction has ended in failure, until a later one succeeds.
  bool is_memory_durable_ = true;
  bool has_replica_changes_ = false;
  std::uint64_t served_at_ms_ = 0;  // `ticks()` at the last successful `serve()`
};

}  // namespace quorate::node
