#include "node/replication/administer.h"

#include <set>

#include "crypto/base/printable.h"
#include "node/replication/proof.h"
#include "node/replication/rows.h"
#include "platform/text/strings.h"

namespace quorate::replication {
namespace {

// The file is there before the row is, so that a row never stands for a replica that can't prove.
Result<Row> make_first_replica(sql::Database& database, ledger::Ledger& ledger, Entropy& entropy,
                               const Own& first, const Change& newest) {
  QUORATE_TRY(ProofFile file, ProofFile::open(database.files(), first, ledger.origin(), entropy));
  Proof proof = file.proof();
  QUORATE_TRY(const std::string missing, missing_of(proof, database, ledger, newest));
  if (!missing.empty()) {
    return fail(Code::rolled_back,
                file.path().string() +
                    " shows that this node has run on another database, with commits that this "
                    "copy lacks: " +
                    missing +
                    ". Go on with that database, or with a standby that has all its commits, never "
                    "with a backup");
  }
  QUORATE_TRY(proof.tree, ledger.tree());
  proof.change = newest;
  QUORATE_CHECK(file.save(proof));
  return Row{.id = proof.id, .name = first.name, .release = first.release};
}

Status check_own_proof(sql::Database& database, const View& view, ledger::Ledger& ledger,
                       const Own& own) {
  QUORATE_TRY(const std::optional<Proof> proof,
              ProofFile::read(database.files(), own, ledger.origin()));
  if (!proof) return Done{};
  QUORATE_TRY(const std::string missing, missing_of(*proof, database, ledger, view.change));
  if (!missing.empty()) {
    return fail(Code::rolled_back,
                "the database lacks commits that replica " + own.name + " has seen: " + missing +
                    ". Check that `database` in node.toml points to the server that has them");
  }
  if (proof->round != view.head.round && proof->round.number >= view.head.round.number) {
    return fail(Code::ledger_unavailable,
                "replica " + own.name +
                    " has reached another copy of the database since it last gave its proof to "
                    "this one, which may be a former primary. Check that `database` in node.toml "
                    "points to the right server, and try again once that replica serves");
  }
  return Done{};
}

// A name has two rows where a failover has brought back one that was struck off.
Result<std::vector<Id>> dead_of_name(const View& view, const std::string& name,
                                     std::uint64_t server_ms) {
  std::vector<Id> dead;
  std::set<std::string> names;
  for (const Row& row : view.rows) {
    names.insert(row.name);
    if (row.name != name) continue;
    if (!row.missing.empty()) {
      return fail(Code::usage, "replica " + name + " has found commits missing (" + row.missing +
                                   "), so it can't be removed: bring back the database that has "
                                   "them, usually the former primary, never a backup");
    }
    if (is_silent(row, server_ms)) dead.push_back(row.id);
  }
  if (!names.contains(name)) {
    return fail(Code::usage, "the node has no replica named \"" + printable(name) +
                                 "\". Its replicas are: " + joined_or(names, "none"));
  }
  if (dead.empty()) {
    return fail(Code::usage, "replica " + name + " was active in the last " +
                                 std::to_string(Replica::silent_ms / 1000) +
                                 " seconds: stop it, wait that long, and try again");
  }
  return dead;
}

}  // namespace

Status create_tables(sql::Database& database, const std::string& origin, const CopyId& copy) {
  return create_rows(database, origin, copy);
}

Status drop_tables(sql::Database& database) { return drop_rows(database); }

Result<std::optional<Origin>> origin_of(sql::Database& database) {
  QUORATE_TRY(const bool has_tables, has_head(database));
  if (!has_tables) return std::optional<Origin>();
  QUORATE_TRY(const View view, read_view(database));
  return std::optional(Origin{view.head.origin, view.head.copy, view.head.is_enabled});
}

Status enable(sql::Database& database, ledger::Ledger& ledger, Entropy& entropy, const Own& first) {
  QUORATE_TRY(const View view, read_view(database));
  std::optional<Row> row;
  if (!view.head.is_enabled) {
    QUORATE_TRY(row, make_first_replica(database, ledger, entropy, first, view.change));
  }
  // A repetition commits, too: the first commit may be one that no standby has.
  return in_transaction(database, [&]() -> Status {
    if (row) QUORATE_CHECK(put_row(database, *row));
    QUORATE_CHECK(put_enabled(database));
    return count_commit(database);
  });
}

Result<std::vector<wire::ReplicaHealth>> list(sql::Database& database, const Bytes& run,
                                              std::uint64_t server_ms) {
  QUORATE_TRY(const View view, read_view(database));
  return replicas_in(view, run, server_ms, std::nullopt);
}

Result<Listing> list(sql::Database& database, const sql::Server::Locked& locked) {
  QUORATE_TRY(std::vector<wire::ReplicaHealth> all, list(database, locked.run, locked.time_ms));
  return Listing{std::move(all), locked.run};
}

Status check_proved(sql::Database& database, const Bytes& run, ledger::Ledger& ledger,
                    const Own& own) {
  QUORATE_TRY(const View view, read_view(database));
  if (const auto refusal = refusal_of_all(view, run)) return Unexpected(refusal->error);
  if (view.rows.empty()) {
    return fail(Code::ledger_unavailable,
                "the node has no replica that could prove that its database has lost no commit: "
                "start one first");
  }
  return check_own_proof(database, view, ledger, own);
}

Status strike_off(sql::Database& database, const std::string& name, std::uint64_t server_ms) {
  QUORATE_TRY(const View view, read_view(database));
  QUORATE_TRY(const std::vector<Id> dead, dead_of_name(view, name, server_ms));
  return in_transaction(database, [&]() -> Status {
    for (const Id& id : dead) QUORATE_CHECK(put_struck_off(database, id));
    return count_commit(database);
  });
}

Status note_change(sql::Database& database, Entropy& entropy) {
  QUORATE_TRY(const View view, read_view(database));
  return in_transaction(database, [&]() -> Status {
    QUORATE_CHECK(add_change(database, {view.change.number + 1, draw_id(entropy)}, all_topics));
    return count_commit(database);
  });
}

}  // namespace quorate::replication
