// The entry point to a node's durable state.
//
// A verdict, its ledger record, the spent commitment and the rate limit counters must be stored
// together or not at all. They therefore share one database, with one writer and one transaction at
// a time. The database is either a SQLite file, or a shared database on a server, where the node's
// replicas take a lock to become the writer.
//
//   QUORATE_TRY(Transaction transaction, store.begin());
//   QUORATE_CHECK(store.verdicts().put(...));
//   QUORATE_CHECK(transaction.commit());        // durable from here on
//
// A `Transaction` that is destroyed without a commit rolls back.

#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "node/store/ceremonies.h"
#include "node/store/erasable_texts.h"
#include "node/store/rate_limit_buckets.h"
#include "node/store/releases.h"
#include "node/store/roots.h"
#include "node/store/verdicts.h"
#include "platform/sql/database.h"

namespace quorate::store {

class Transaction {
 public:
  Transaction(Transaction&& other) noexcept
      : database_(std::exchange(other.database_, nullptr)), buckets_(other.buckets_) {}
  Transaction& operator=(Transaction&&) = delete;
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;
  ~Transaction();

  // Flushes deferred rate limit writes and commits. May be called only once. After a failure, the
  // caller must not assume that nothing was stored.
  Status commit();

 private:
  friend class Store;
  Transaction(sql::Database& database, Buckets& buckets)
      : database_(&database), buckets_(&buckets) {}
  sql::Database* database_;
  Buckets* buckets_;
};

class Store {
 public:
  // Opens the node's SQLite file, creating it if necessary. `files` must outlive the store. Fails
  // with `io` and the file's name if the file is unusable or another process has it open, and with
  // `configuration` if the node has moved to a server.
  static Result<std::unique_ptr<Store>> open(const std::filesystem::path& file,
                                             sql::Files& files = sql::real_files());

  // Connects to a shared database of either SQL dialect and checks its schema, without writing.
  // Fails as `Server::connect()` does, with `configuration` if the database has no node tables or a
  // newer layout, and with `io` if a table was altered.
  static Result<std::unique_ptr<Store>> open(std::unique_ptr<sql::Database> database);

  // Creates all tables, empty and in the newest layout, in a connected database that has none of
  // them. This is one transaction. `also` runs first within it, and may call `drop_tables()` or
  // create further tables. Fails with `configuration` if the database role may not create tables,
  // and otherwise with `io`.
  using ExtraSetup = std::function<Status(sql::Database&)>;
  static Result<std::unique_ptr<Store>> create(std::unique_ptr<sql::Database> database,
                                               const ExtraSetup& also = {});
  // Drops those tables of `create()` that exist. Must run inside the caller's transaction.
  static Status drop_tables(sql::Database& database);

  Result<Transaction> begin();

  // Drops the rows that `verdicts()` and `buckets()` have cached from a shared database. They are
  // valid only while this replica holds the server's lock, so this must be called between one
  // locked transaction and the next. A rollback drops them too.
  void forget_transaction();

  Ceremonies& ceremonies() { return ceremonies_; }
  Roots& roots() { return roots_; }
  Verdicts& verdicts() { return verdicts_; }
  Buckets& buckets() { return buckets_; }
  Consents consents() { return Consents(*database_); }
  HandOvers handovers() { return HandOvers(*database_); }
  Marks marks() { return Marks(*database_); }
  Releases releases() { return Releases(*database_); }
  Retirements retirements() { return Retirements(*database_); }
  Texts texts() { return Texts(*database_); }

  // The layout number is the version of the schema. A release refuses a database whose number it
  // does not know. `open()` creates the tables of all layouts but leaves an existing number
  // unchanged; node/ledger migrates the rows.
  //   2, 3   Verdicts have random keys. The oldest releases know only layout 2.
  //   4      Verdicts are ordered by time. This is the only layout on PostgreSQL.
  static constexpr std::int64_t newest_layout = 4;
  Result<std::int64_t> layout_number();
  // node/ledger calls these in its upgrade and downgrade transactions. A downgrade sets the lowest
  // layout that the data allows: 3 after `bar_older_releases()`, and otherwise 2.
  Status enter_newest_layout();
  Status leave_newest_layout();

  // Locks out the releases that know only layout 2, even after a downgrade. They understand no
  // ceremony beyond the creation of a root, so call this in any transaction that writes ceremony
  // state that they would misread.
  Status bar_older_releases();

  // Disables a SQLite file whose rows have been copied to a server, so that the node can't run on
  // stale state. From then on no release opens the file, and `open()` reports that the node has
  // moved. `copy_id` identifies the copy. Runs its own transaction.
  Status bar_all_releases(ByteView copy_id);
  // Returns the `copy_id` that `bar_all_releases()` stored, or nothing if the file is missing or
  // was not disabled. Creates no file and changes no row. Fails with `io`, for example if another
  // store has the file open.
  static Result<std::optional<Bytes>> moved_to(const std::filesystem::path& file,
                                               sql::Files& files = sql::real_files());

  // Facts are named values. They include what `init` writes, such as the sealed identity key, as
  // well as the signed changes and the horizon. `put_fact()` overwrites an existing value.
  Result<std::optional<Bytes>> fact(std::string_view name);
  Status put_fact(std::string_view name, ByteView value);

  // Gives access to modules that keep their own tables in this database and share its transactions.
  sql::Database& database() { return *database_; }

 private:
  explicit Store(std::unique_ptr<sql::Database> database);
  Status create_tables();
  Status add_first_tables();
  Status check_shared();
  Status add_tables_of_epochs();
  Status add_later_tables();
  Status add_tables(std::string_view sql);  // Only checks them if any already exists.
  Status check_tables(std::string_view sql);

  std::unique_ptr<sql::Database> database_;
  Ceremonies ceremonies_;
  Roots roots_;
  Verdicts verdicts_;
  Buckets buckets_;
};

// The horizon is the time that the node uses, instead of its clock, to decide what to prune, erase
// and archive. node/ledger/maintenance.h explains how it advances. It is stored in the same
// transaction as the deletions, so the node always knows up to what time it may have forgotten
// requests.
//
// The horizon is a row of `fact`, which older releases ignore. A downgrade keeps the row, because
// pruned data is still missing after the next upgrade. Writes must run inside the caller's
// transaction.
class Horizon {
 public:
  explicit Horizon(sql::Database& database) : database_(database) {}

  // Returns the horizon in Unix milliseconds, or nothing before the node's first start.
  Result<std::optional<std::uint64_t>> time_ms();
  // Raises the horizon to the cutoff by which the migration discarded rows. Never lowers it.
  Status begin_at(std::uint64_t at_ms);
  Status put(std::uint64_t at_ms);

 private:
  sql::Database& database_;
};

// Returns the records of up to `max_records` recent verdicts, oldest first, for the status page.
// Searches only the newest 8,192 leaves. Fails with `io`.
Result<std::vector<Bytes>> newest_verdicts(Store& store, std::size_t max_records);

}  // namespace quorate::store
