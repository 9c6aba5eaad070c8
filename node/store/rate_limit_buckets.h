// Token buckets that survive a restart: full at first, one token a use, `count` of them refilled in
// `seconds`, evenly. Counted in whole numbers, so that nothing is lost to rounding; a clock that is
// set back refills nothing until it has caught up.
//
// On a shared database a bucket is read once a turn, and written once in each transaction of the Store.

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
  std::uint64_t count;    // 1 to most_count; also how many may come at once
  std::uint64_t seconds;  // 1 to longest_s

  static constexpr std::uint64_t most_count = 1'000'000;
  static constexpr std::uint64_t longest_s = std::uint64_t{31} * 24 * 60 * 60;

  friend bool operator==(const Rate&, const Rate&) = default;
};

class Buckets {
 public:
  explicit Buckets(Database& database) : database_(database) {}

  // In a file that has none yet.
  static Status create(Database& database);

  // Milliseconds until the bucket of this name would give a token; 0: now. Another rate than before
  // keeps what was taken.
  Result<std::uint64_t> wait_ms(const std::string& name, const Rate& rate, std::uint64_t now_ms);
  // Takes one, inside a transaction of the caller's, whether there is one or not: whoever asks
  // wait_ms() first in that transaction never takes what is not there. Forgets some buckets that
  // are full again, so that the table does not grow with everybody who ever asked.
  Status take(const std::string& name, const Rate& rate, std::uint64_t now_ms);
  // Fills again those that were last used in [from_ms, to_ms). Inside a transaction of the caller's.
  Status forget_used(std::uint64_t from_ms, std::uint64_t to_ms = INT64_MAX);

 private:
  friend class Store;
  friend class Transaction;
  // For the transaction that has just begun, whose commit then comes after write_held_back(). In any
  // other, take() writes at once.
  void hold_back();
  Status write_held_back();
  void forget_turn();

  struct Stored {
    std::uint64_t owed;  // in units
    std::uint64_t seconds;
    std::uint64_t updated_ms;
  };
  struct Taken {
    Stored stored;
    std::uint64_t full_ms;
  };
  struct Row;
  Result<Row> read(const std::string& name, const Rate& rate, std::uint64_t now_ms);
  Result<std::optional<Stored>> find(const std::string& name);
  Status write(const std::string& name, const Taken& update);
  Status forget_full(std::uint64_t now_ms);

  Database& database_;
  std::int64_t to_forget_ = 0;
  std::optional<std::uint64_t> forgot_in_;  // Database::begun()
  std::optional<std::uint64_t> holds_in_;   // the same
  // Only of a shared database: what the table has, and what it is yet to get.
  Remembered<std::map<std::string, std::optional<Stored>>> known_{database_};
  Remembered<std::map<std::string, Taken>> held_back_{database_};
};

}  // namespace quorate::store
