// The tables `head`, `replica` and `change`. Integers are `bigint`, and all else is `bytea`.
//
// Everything fails with `io`, also where a row is not as a replica would have written it. What
// writes does so within a transaction of the caller's.
//
// Only replicas and the commands of `quorate-node` write them, under the lock. `head` has one row,
// whose `copy_id` and `enabled` say which move has filled the database, and whether it is finished.
// `replica` has a row for each id that there ever was. Neither it nor `change` is ever pruned.

#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/entropy.h"
#include "node/replication/replica.h"
#include "platform/sql/database.h"
#include "proto/encoding/labelled.h"
#include "proto/wire/health.h"

namespace quorate::replication {

using Id = ByteArray<16>;  // random
Id draw_id(Entropy& entropy);

// In which the replicas give their proofs. Two copies of a database can each begin one of the same
// number, but not of the same id.
struct Round {
  std::uint64_t number = 0;  // 0: none yet
  Id id{};

  friend bool operator==(const Round&, const Round&) = default;
};

// A commit that the ledger may not show.
struct Change {
  std::uint64_t number = 0;  // 0: none yet
  Id id{};

  friend bool operator==(const Change&, const Change&) = default;
};

struct Head {
  std::string origin;
  Id copy{};
  bool is_enabled = false;
  std::uint64_t commit_number = 0;  // counts commits
  encoding::Hash settings{};        // zeros: none were ever set
  Round round;
  Bytes run;  // of the server, for which the round was begun
};

// Of one replica.
struct Row {
  // Texts are read as printable, and cut so that a refusal which quotes one still fits a message.
  static constexpr std::size_t max_text_length = 300;

  Id id{};
  std::string name{};
  std::string release{};
  Id process{};
  std::uint64_t start = 0;         // the number of that process among those of the replica
  std::uint64_t last_seen_ms = 0;  // by the server's clock; 0: never
  Id proved{};                     // the round's id; zeros: none
  std::string missing{};           // empty, unless its proof has failed
  encoding::Hash settings{};
  std::int64_t clock_offset_ms = 0;  // its clock less the server's
  std::set<Id> noted{};              // the others that are in its proof file

  friend bool operator==(const Row&, const Row&) = default;
};

// All that a turn needs to know.
struct View {
  Head head;
  Change change;          // the newest
  std::vector<Row> rows;  // not those that were struck off; by name

  Row* find(const Id& id);
  const Row* find(const Id& id) const;
  void add(Row row);
};

Result<bool> has_head(sql::Database& database);
Status create_rows(sql::Database& database, const std::string& origin, const Id& copy);
Status drop_rows(sql::Database& database);

// One query.
Result<View> read_view(sql::Database& database);
Result<bool> is_struck_off(sql::Database& database, const Id& replica);
Result<bool> has_change(sql::Database& database, const Change& change);
Result<Topics> topics_after(sql::Database& database, std::uint64_t change);

Status count_commit(sql::Database& database);
Status put_enabled(sql::Database& database);
Status put_settings(sql::Database& database, const encoding::Hash& settings);
Status put_round(sql::Database& database, const Round& round, ByteView run);
// Adds it, or replaces that of its id.
Status put_row(sql::Database& database, const Row& row);
Status put_struck_off(sql::Database& database, const Id& replica);
Status add_change(sql::Database& database, const Change& change, Topics topics);

// Which replicas may serve, and why the others may not: from the rows alone, so that every replica
// and every command comes to the same answer.

struct Refusal {
  wire::FaultCode fault;
  Error error;
};

// The database is another node's, or its move is not finished.
std::optional<Refusal> refusal_of_head(const Head& head, const std::string& origin);
// A replica misses commits (rule 1), or has not proved in this run of the server (rule 2).
std::optional<Refusal> refusal_of_all(const View& view, const Bytes& run);
// The names of those that have yet to note this replica.
std::vector<std::string> unaware_of(const View& view, const Id& replica);
// The way out where these replicas are waited for. There is at least one.
std::string start_or_strike_off(const std::vector<std::string>& names);

// By Replica::silent_ms. A time of 0 stands for never, which is long ago.
bool is_long_ago(std::uint64_t time_ms, std::uint64_t server_ms);
bool is_silent(const Row& row, std::uint64_t server_ms);
bool is_clock_off(std::int64_t offset_ms);

using State = wire::ReplicaState;
// The first that applies of halted, silent, waiting, joining, clock_off, other_settings, serving.
State state_of(const Row& row, const View& view, const Bytes& run, std::uint64_t server_ms);

// By name. Of two rows with one name, that of `self`, or else the one that was heard last.
std::vector<wire::ReplicaHealth> replicas_in(const View& view, const Bytes& run,
                                             std::uint64_t server_ms,
                                             const std::optional<Id>& self);
// About another replica. None where it serves, or waits as all do.
std::optional<wire::HealthFault> warning_about(const Row& row, State state);

}  // namespace quorate::replication
