// A node's whole durable memory: one file, one writer, one transaction at a time.
//
//   QUORATE_TRY(Transaction transaction, store.begin());
//   QUORATE_CHECK(store.verdicts().put(...));
//   QUORATE_CHECK(transaction.commit());        // durable from here on
//
// A Transaction that dies uncommitted leaves nothing behind.

#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string_view>

#include "crypto/base/result.h"
#include "node/store/buckets.h"
#include "node/store/ceremonies.h"
#include "node/store/consents.h"
#include "node/store/handovers.h"
#include "node/store/marks.h"
#include "node/store/releases.h"
#include "node/store/retirements.h"
#include "node/store/roots.h"
#include "node/store/texts.h"
#include "node/store/verdicts.h"
#include "platform/sql/database.h"

namespace quorate::store {

class Transaction {
 public:
  Transaction(Transaction&& other) noexcept : database_(std::exchange(other.database_, nullptr)) {}
  Transaction& operator=(Transaction&&) = delete;
  Transaction(const Transaction&) = delete;
  Transaction& operator=(const Transaction&) = delete;
  ~Transaction();

  [[nodiscard]] Status commit();

 private:
  friend class Store;
  explicit Transaction(Database& database) : database_(&database) {}
  Database* database_;
};

class Store {
 public:
  // Opens the node's database, or makes one. Fails with `io`, naming the file, and where another
  // process has it open.
  // `files` outlives the store.
  [[nodiscard]] static Result<std::unique_ptr<Store>> open(const std::filesystem::path& file,
                                                           Files& files = real_files());

  [[nodiscard]] Result<Transaction> begin();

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
  // all layouts and leaves the number as it is; node/migration moves the rows.
  //   2, 3   verdicts under random keys. The oldest releases know only 2
  //   4      verdicts in order of time
  static constexpr std::int64_t newest_layout = 4;
  [[nodiscard]] Result<std::int64_t> layout_number();
  // For node/migration, in its transactions. The way back leads to the lowest that the data allows.
  [[nodiscard]] Status enter_newest_layout();
  [[nodiscard]] Status leave_newest_layout();

  // In the transaction that first writes more than the creation of a root: a release that knows no
  // more would misread it, and does not open the file from then on, not even after a downgrade.
  [[nodiscard]] Status bar_older_releases();

  // What `init` writes once: the sealed identity, the canary, the name.
  [[nodiscard]] Result<std::optional<Bytes>> fact(std::string_view name);
  [[nodiscard]] Status put_fact(std::string_view name, ByteView value);

  // For modules with tables of their own in the same file, and in the same transactions.
  Database& database() { return *database_; }

 private:
  explicit Store(std::unique_ptr<Database> database);
  [[nodiscard]] Status create_tables();
  [[nodiscard]] Status add_tables_of_epochs();
  [[nodiscard]] Status add_later_tables();
  [[nodiscard]] Status add_tables(std::string_view sql);  // or checks them, where one is there
  [[nodiscard]] Status check_tables(std::string_view sql);

  std::unique_ptr<Database> database_;
  Ceremonies ceremonies_;
  Roots roots_;
  Verdicts verdicts_;
  Buckets buckets_;
};

}  // namespace quorate::store
