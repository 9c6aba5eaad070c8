// A core that shares its database with other replicas. Each of its calls is one turn
// (node/replication/replica.h): it reads again what the others have changed, does what a core on its own
// would do, and lets the result leave only if the turn has ended well. Inside node/core only.

#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "node/core/core.h"
#include "node/replication/replica.h"
#include "platform/sql/database.h"

namespace quorate::node {

// Keeps the other replicas from writing while a start checks the ledger. Does nothing where the
// database has no server.
class LockForStart {
 public:
  static Result<LockForStart> take(store::Database& database);
  LockForStart(LockForStart&& other) noexcept : server_(std::exchange(other.server_, nullptr)) {}
  LockForStart& operator=(LockForStart&&) = delete;
  LockForStart(const LockForStart&) = delete;
  LockForStart& operator=(const LockForStart&) = delete;
  ~LockForStart();

 private:
  explicit LockForStart(store::Server* server) : server_(server) {}
  store::Server* server_;
};

class Core::Sharing {
 public:
  // The core has its policy. Fails as Replica::open() does.
  static Result<std::unique_ptr<Sharing>> open(Core& core, ClockWord clock_confirmation);

  // Fails only where a node on its own would not start: a clock that is behind, a damaged ledger.
  Status try_to_start(const Now& now);

  // As the core's calls of these names.
  Slots handle(std::span<const Asked> asks, const Now& now, std::vector<RsaWork>* deferred,
               std::vector<PostponedStep>* postponed);
  std::optional<Answer> handle_acme(const Asked& incoming, const Now& now);
  bool maintain(const Now& now);
  health::Health report_health(const Now& now);
  Status stop(const Now& now);
  bool take_replica_changes() { return std::exchange(has_replica_changes_, false); }
  // Makes these the settings of the node, and so of all replicas that may serve.
  Status take_policy(PolicyFiles files, const config::NodeConfig& config, const Now& now);

  // For the core, within a turn. The first belongs into a transaction.
  Status set_settings() { return replica_->set_settings(settings_); }
  void add_health(health::Health& health, const Describe& ask) const;

 private:
  using Turn = replicas::Replica::Turn;
  using Work = std::function<Status(const Turn& turn)>;

  Sharing(Core& core, std::unique_ptr<replicas::Replica> replica, ClockWord clock_confirmation);

  Status in_turn(replicas::Length length, const Now& now, const Work& work);
  // The same, for work that needs a replica which has started and has the node's settings.
  Status serve(replicas::Length length, const Now& now, const Work& work);
  Status prepare_to_serve(const Turn& turn, const Now& now);
  Status read_again(const Now& now);
  Status follow_ledger();
  Status write_start(const Now& now);

  Answer answer_unserved(const Asked& incoming, const Error& reason, const Now& now) const;
  health::Health health_unserved(const Error& reason, const Now& now) const;

  Core& core_;
  std::unique_ptr<replicas::Replica> replica_;
  ClockWord word_;
  layout::Hash settings_;
  replicas::Stale stale_;  // and not read yet
  bool has_started_ = false;
  bool was_reloaded_ = false;  // before it could start: then it sets the settings, alone or not
  bool ends_with_stop_ = false;
  bool is_memory_durable_ = true;  // no turn has failed since the last that ended well
  bool has_replica_changes_ = false;
  std::uint64_t served_at_ms_ = 0;  // ticks()
};

}  // namespace quorate::node
