// A node's whole durable memory: one database, one writer, one transaction at a time. The database is
// a file, or it is on a server, where the node's replicas take turns at being that writer.
//
//   QUORATE_TRY(Transaction transaction, store.begin());
//   QUORATE_CHECK(store.verdicts().put(...));
//   QUORATE_CHECK(transaction.commit());        // durable from here on
//
// A Transaction that dies uncommitted leaves nothing behind.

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

  Status commit();

 private:
  friend class Store;
  Transaction(Database& database, Buckets& buckets) : database_(&database), buckets_(&buckets) {}
  Database* database_;
  Buckets* buckets_;
};

class Store {
 public:
  // Opens the node's database, or makes one. Fails with `io`, naming the file, and where another
  // process has it open; with `configuration` where the node has moved to a server.
  // `files` outlives the store.
  static Result<std::unique_ptr<Store>> open(const std::filesystem::path& file,
                                             Files& files = real_files());

  // A database that others share, in either dialect. Connects, and only reads. Fails as
  // Server::connect() does, with `configuration` where it has no tables of a node or a newer layout, and
  // with `io` where a table was changed.
  static Result<std::unique_ptr<Store>> open(std::unique_ptr<Database> database);

  // Makes all tables in a database that has none of them, empty and in the newest layout. That is one
  // transaction, and `also` runs in it first: it may drop_tables(), and make tables of its own. The
  // caller has connected. Fails with `configuration` where the role may not make tables, and with `io`.
  using Also = std::function<Status(Database&)>;
  static Result<std::unique_ptr<Store>> create(std::unique_ptr<Database> database,
                                               const Also& also = {});
  // Whichever are there of those that create() makes. In a transaction of the caller's.
  static Status drop_tables(Database& database);

  Result<Transaction> begin();

  // On a shared database verdicts() and buckets() remember what they have read, which holds only as long
  // as the server's lock is held. This drops it, and so does any roll-back.
  void forget_turn();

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

  // Which releases open the file: one that does not know the number refuses. open() makes the tables of
  // all layouts and leaves the number as it is; node/ledger moves the rows.
  //   2, 3   verdicts under random keys. The oldest releases know only 2
  //   4      verdicts in order of time. PostgreSQL never had another
  static constexpr std::int64_t newest_layout = 4;
  Result<std::int64_t> layout_number();
  // For node/ledger, in its transactions. The way back leads to the lowest that the data allows.
  Status enter_newest_layout();
  Status leave_newest_layout();

  // In the transaction that first writes more than the creation of a root: a release that knows no
  // more would misread it, and does not open the file from then on, not even after a downgrade.
  Status bar_older_releases();

  // Of a file whose rows were copied to a server, in a transaction of its own: from now on no release
  // opens the file, and open() says that the node has moved. `copy_id` names the copy.
  Status bar_all_releases(ByteView copy_id);
  // The `copy_id` of a file that was barred so. None: it is not barred, or there is no such file. Makes
  // none, and changes no row. Fails with `io`, also where another store has the file open.
  static Result<std::optional<Bytes>> moved_to(const std::filesystem::path& file,
                                               Files& files = real_files());

  // What `init` writes once: the sealed identity, the canary, the name.
  Result<std::optional<Bytes>> fact(std::string_view name);
  Status put_fact(std::string_view name, ByteView value);

  // For modules with tables of their own in the same database, and in the same transactions.
  Database& database() { return *database_; }

 private:
  explicit Store(std::unique_ptr<Database> database);
  Status create_tables();
  Status add_first_tables();
  Status check_shared();
  Status add_tables_of_epochs();
  Status add_later_tables();
  Status add_tables(std::string_view sql);  // or checks them, where one is there
  Status check_tables(std::string_view sql);

  std::unique_ptr<Database> database_;
  Ceremonies ceremonies_;
  Roots roots_;
  Verdicts verdicts_;
  Buckets buckets_;
};

// The time by which the node prunes, erases and archives (node/ledger/maintenance.h says how it moves).
// It is stored in the transaction that deletes by it, so a node always knows up to when it may have
// forgotten requests.
//
// It is a row of `fact`, which older releases ignore. A downgrade leaves it there: what was pruned
// is still gone after the next upgrade. What writes does so inside a transaction of the caller's.

class Horizon {
 public:
  explicit Horizon(Database& database) : database_(database) {}

  // Unix time. None before the first start.
  Result<std::optional<std::uint64_t>> time_ms();
  // For the migration, with the time by which it left rows behind. Never lowers the horizon.
  Status begin_at(std::uint64_t at_ms);
  Status put(std::uint64_t at_ms);

 private:
  Database& database_;
};

// The last things that a node decided, for its status page.

// The records of the newest verdicts, the oldest of them first. `io`.
Result<std::vector<Bytes>> newest_verdicts(Store& store, std::size_t max_records);

}  // namespace quorate::store
