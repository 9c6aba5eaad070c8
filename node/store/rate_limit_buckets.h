// Token buckets for rate limits. They are stored in the database, so that restarting a node does
// not reset its limits.
//
// A bucket starts full, each use costs one token, and `count` tokens are refilled evenly over
// `seconds`. The accounting uses exact integers, so refills lose nothing to rounding. If the clock
// is set back, a bucket does not refill until the clock has caught up.
//
// To save round trips to a shared database, a bucket is read once while the replica holds the
// server's lock, and is written once per `Transaction`, at the commit.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "crypto/base/result.h"
#include "node/store/remembered.h"
#include "platform/sql/database.h"

namespace quorate::store {

struct Rate {
  std::uint64_t count;    // 1 to `max_count`. This is also the burst size.
  std::uint64_t seconds;  // 1 to `longest_s`.

  static constexpr std::uint64_t max_count = 1'000'000;
  static constexpr std::uint64_t longest_s = std::uint64_t{31} * 24 * 60 * 60;

  friend bool operator==(const Rate&, const Rate&) = default;
};

class Buckets {
 public:
  explicit Buckets(sql::Database& database) : database_(database) {}

  // Creates the table and its index in a SQLite database, unless they exist.
  static Status create(sql::Database& database);

  // Returns the milliseconds until the named bucket has a token, or 0 if it has one now. If `rate`
  // has changed since the last use, the tokens already consumed still count.
  Result<std::uint64_t> wait_ms(const std::string& name, const Rate& rate, std::uint64_t now_ms);
  // Consumes a token, inside the caller's transaction. This succeeds even if the bucket is empty:
  // to enforce the limit, the caller must first check `wait_ms()` in the same transaction.
  //
  // It also deletes a few buckets that have refilled completely, so that the table does not keep a
  // row for every past requester.
  Status take(const std::string& name, const Rate& rate, std::uint64_t now_ms);
  // Deletes, and thereby refills, the buckets that were last used in [from_ms, to_ms). Must run
  // inside the caller's transaction.
  Status forget_used(std::uint64_t from_ms, std::uint64_t to_ms = INT64_MAX);

 private:
  friend class Store;
  friend class Transaction;
  // On a shared database, defers the writes of the transaction that has just begun.
  // `write_deferred()` must then be called before the commit. In any other transaction, `take()`
  // writes immediately.
  void hold_back();
  Status write_deferred();
  void forget_transaction();

  struct Stored {
    std::uint64_t owed;  // The tokens consumed, in the units that `price()` defines.
    std::uint64_t seconds;
    std::uint64_t updated_ms;
  };
  struct Taken {
    Stored stored;
    // The time at which the bucket will be full again, so that its row can be deleted.
    std::uint64_t full_ms;
  };
  struct Row;
  Result<Row> read(const std::string& name, const Rate& rate, std::uint64_t now_ms);
  Result<std::optional<Stored>> find(const std::string& name);
  Status write(const std::string& name, const Taken& update);
  Status forget_full(std::uint64_t now_ms);

  sql::Database& database_;
  std::int64_t to_forget_ = 0;
  std::optional<std::uint64_t> forgot_in_;  // `Database::begun()` at the last cleanup.
  std::optional<std::uint64_t> holds_in_;   // `Database::begun()` at `hold_back()`.
  // The read cache and the deferred writes. Both are used only with a shared database.
  Remembered<std::map<std::string, std::optional<Stored>>> known_{database_};
  Remembered<std::map<std::string, Taken>> deferred_{database_};
};

}  // namespace quorate::store
