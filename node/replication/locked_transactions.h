// The implementation of `Replica`. It begins and ends each locked transaction, decides whether the
// replica may serve in it, and watches the commits inside it.
//
// The proof file and the database can't be written atomically. Each order is chosen so that a crash
// between the two writes makes a replica wait or prove again, and never lets it serve:
//
//   a round, another replica   the file first: a row must not promise what the file may forget
//   the ledger, a change       the database first: the file must not demand what may never commit

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/replication/proof.h"
#include "node/replication/replica.h"
#include "node/replication/rows.h"
#include "platform/sql/database.h"

namespace quorate::replication {

class Replica::LockedTransactions final : private sql::CommitWatch {
 public:
  LockedTransactions(sql::Database& database, ledger::Ledger& ledger, Entropy& entropy, Own own,
                     ProofFile file);
  ~LockedTransactions() override;
  LockedTransactions(const LockedTransactions&) = delete;
  LockedTransactions& operator=(const LockedTransactions&) = delete;

  Result<LockedTransaction> begin(const ledger::Hash& settings, Length length,
                                  std::uint64_t clock_ms);
  Status set_settings(const ledger::Hash& settings);
  Status end();

  std::vector<wire::HealthFault> faults() const;
  std::vector<wire::ReplicaHealth> all() const;

 private:
  struct Planted;  // planted.h

  // While this stays the same, nobody else has committed.
  struct Position {
    std::uint64_t connection;
    Bytes run;
    Round round;
    std::uint64_t commit_number;

    friend bool operator==(const Position&, const Position&) = default;
  };
  // What admission has changed in the view, and must commit before the turn goes on.
  struct Due {
    bool round = false;
    bool own_row = false;
    std::vector<Id> added;
    std::vector<Id> struck_off;

    bool any() const { return round || own_row || !added.empty() || !struck_off.empty(); }
  };
  // What the open transaction makes true, if it commits.
  struct Pending {
    std::optional<ledger::Hash> settings;
    std::optional<Change> change;
    ledger::Tree tree{0, {}};
    bool is_own = false;  // it writes only the replicas' tables
  };
  enum class Phase {
    outside,
    admitting,  // nothing that is read will leave the process
    serving,
  };

  // --- locked_transactions.cpp
  Result<LockedTransaction> enter(Length length);
  Result<LockedTransaction> admit();
  LockedTransaction grant_transaction();
  void watch_settings_in_force();
  bool may_set_settings() const;
  bool is_keeper() const;
  State own_state() const;
  void leave();
  // Both make it the reason why this replica refuses. After the second, nothing in memory is
  // trusted, and no transaction of this turn begins.
  Unexpected<Error> refuse(Refusal refusal);
  Unexpected<Error> fail_transaction(Refusal refusal);
  static Refusal unavailable(const Error& cause);

  // --- locked_transactions.cpp
  Position position() const;
  Status prove();
  Status find_position(Proof& next, Due& due);
  Status check_vacancy(const Proof& next);
  Status note_others(Proof& next, Due& due);
  void settle_round(Proof& next, Due& due);
  void update_own_row(const Proof& next, Due& due);
  std::optional<Refusal> reason_not_to_serve() const;
  Status find_stale();

  // --- locked_transactions.cpp
  Status save(const Proof& proof);
  Status commit_own(const Due& due);
  Status write_due(const Due& due);
  Status complete_transaction();
  Status before_begin() override;
  Status before_commit() override;
  Status after_commit() override;
  void commit_failed(const Error& error) override;

  sql::Database& database_;
  sql::Server& server_;
  ledger::Ledger& ledger_;
  Entropy& entropy_;
  Own own_;
  ProofFile file_;
  Id process_;
  std::uint64_t start_ = 0;   // this process's number; 0 until it has seen its row
  bool is_replaced_ = false;  // by a later process

  // From one turn to the next.
  std::optional<Position> left_;
  bool is_proved_ = false;       // at `left_`
  std::string missing_;          // what the last proof did not find
  Stale stale_ = Stale::all();   // until a turn is given
  bool must_confirm_ = true;     // the next turn that serves begins with a commit
  bool was_locked_out_ = false;  // the last try for the lock has failed
  std::uint64_t let_in_ms_ = 0;  // when that last ended, by the server's clock; 0: never
  std::optional<std::uint64_t> first_transaction_ms_;  // by the server's clock
  bool has_seen_settings_in_force_ = false;            // from another replica, since then

  // Of the newest turn. The view has this replica's own changes.
  Phase phase_ = Phase::outside;
  ledger::Hash settings_{};
  std::uint64_t clock_ms_ = 0;
  sql::Server::Locked locked_;
  std::uint64_t clock_at_lock_ms_ = 0;
  bool has_lock_ = false;
  View view_;
  bool is_row_unwritten_ = false;  // the next commit writes this replica's row
  bool has_committed_ = false;
  bool has_failed_ = false;
  std::optional<Refusal> refusal_;
  Pending pending_;
};

}  // namespace quorate::replication
