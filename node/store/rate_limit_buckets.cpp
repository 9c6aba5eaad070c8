#include "node/store/rate_limit_buckets.h"

#include <algorithm>
#include <utility>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"

namespace quorate::store {
namespace {

constexpr std::int64_t forgotten_at_once = 4;
// The most by which two replicas' clocks may differ. It must be twice
// `Replica::max_clock_difference_ms`, whose header this module can't include.
constexpr std::int64_t replicas_apart_ms = 120'000;

// Returns the cost of one token in internal units: one unit for each millisecond of the rate's
// period. Every millisecond refunds `count` units, so exactly `count` tokens are refilled per
// period, and no fractions arise.
std::uint64_t price(const Rate& rate) { return rate.seconds * 1000; }

std::uint64_t paid_back(std::uint64_t owed, const Rate& rate, std::uint64_t elapsed_ms) {
  if (elapsed_ms >= price(rate)) return 0;
  return owed - std::min(owed, elapsed_ms * rate.count);
}

}  // namespace

struct Buckets::Row {
  std::uint64_t owed;  // In the units of `price()`.
  std::uint64_t updated_ms;
};

Status Buckets::create(sql::Database& database) {
  QUORATE_CHECK(
      database.run("CREATE TABLE IF NOT EXISTS bucket (name TEXT PRIMARY KEY, "
                   "owed INTEGER NOT NULL, seconds INTEGER NOT NULL, "
                   "updated_ms INTEGER NOT NULL, full_ms INTEGER NOT NULL) "
                   "STRICT, WITHOUT ROWID"));
  return database.run("CREATE INDEX IF NOT EXISTS bucket_by_full ON bucket (full_ms)");
}

void Buckets::hold_back() {
  if (database_.server() != nullptr) holds_in_ = database_.begun();
}

Status Buckets::write_deferred() {
  if (!std::exchange(holds_in_, std::nullopt)) return Done{};
  for (const auto& [name, update] : std::exchange(deferred_.get(), {}))
    QUORATE_CHECK(write(name, update));
  return Done{};
}

// Drops only the read cache. Deferred writes end with their transaction's commit or rollback.
void Buckets::forget_transaction() {
  if (!QUORATE_PLANTED(bucket_cached)) known_.forget();
}

Result<std::optional<Buckets::Stored>> Buckets::find(const std::string& name) {
  const bool is_shared = database_.server() != nullptr;
  if (is_shared) {
    const auto& deferred = deferred_.get();
    if (const auto update = deferred.find(name); update != deferred.end())
      return std::optional<Stored>(update->second.stored);
    const auto& known = known_.get();
    if (const auto row = known.find(name); row != known.end()) return row->second;
  }
  const auto read_row = sql::row_of<Stored, std::uint64_t, std::uint64_t, std::uint64_t>;
  QUORATE_TRY(const std::optional<Stored> stored,
              database_.first(
                  read_row, "SELECT owed, seconds, updated_ms FROM bucket WHERE name = ?1", name));
  if (is_shared) known_.get().emplace(name, stored);
  return stored;
}

Status Buckets::write(const std::string& name, const Taken& update) {
  QUORATE_CHECK(database_.run(
      "INSERT INTO bucket (name, owed, seconds, updated_ms, full_ms) VALUES (?1, ?2, ?3, ?4, ?5) "
      "ON CONFLICT (name) DO UPDATE SET owed = ?2, seconds = ?3, updated_ms = ?4, full_ms = ?5",
      name, update.stored.owed, update.stored.seconds, update.stored.updated_ms, update.full_ms));
  if (database_.server() != nullptr) known_.get().insert_or_assign(name, update.stored);
  return Done{};
}

Result<Buckets::Row> Buckets::read(const std::string& name, const Rate& rate,
                                   std::uint64_t now_ms) {
  QUORATE_INVARIANT(rate.count >= 1 && rate.count <= Rate::max_count);
  QUORATE_INVARIANT(rate.seconds >= 1 && rate.seconds <= Rate::longest_s);
  QUORATE_TRY(const std::optional<Stored> stored, find(name));
  if (!stored) return Row{0, now_ms};
  const auto [owed, seconds, updated_ms] = *stored;
  if (seconds == 0 || seconds > Rate::longest_s || owed > Rate::max_count * seconds * 1000) {
    return fail(Code::io,
                "the rate limit bucket " + name +
                    " in the node's database is damaged; it only counts requests, and is normally "
                    "dropped once its period has passed; never restore a backup");
  }
  // The row may have been written under another period, and hence another price. The debt is
  // rescaled, rounding up, so that it represents the same number of tokens.
  const std::uint64_t tokens = owed / (seconds * 1000);
  const std::uint64_t rest = owed % (seconds * 1000);
  const std::uint64_t scaled = tokens * price(rate) + (rest * rate.seconds + seconds - 1) / seconds;
  const std::uint64_t capped = std::min(scaled, rate.count * price(rate));
  if (now_ms <= updated_ms) return Row{capped, updated_ms};
  return Row{paid_back(capped, rate, now_ms - updated_ms), now_ms};
}

Result<std::uint64_t> Buckets::wait_ms(const std::string& name, const Rate& rate,
                                       std::uint64_t now_ms) {
  QUORATE_TRY(const Row row, read(name, rate, now_ms));
  const std::uint64_t after = row.owed + price(rate);
  const std::uint64_t capacity = rate.count * price(rate);
  if (after <= capacity) return std::uint64_t{0};
  return (after - capacity + rate.count - 1) / rate.count + (row.updated_ms - now_ms);
}

Status Buckets::take(const std::string& name, const Rate& rate, std::uint64_t now_ms) {
  QUORATE_TRY(const Row row, read(name, rate, now_ms));
  const std::uint64_t owed = std::min(row.owed + price(rate), rate.count * price(rate));
  const Taken update{{owed, rate.seconds, row.updated_ms},
                     row.updated_ms + (owed + rate.count - 1) / rate.count};
  if (holds_in_ == database_.begun() && database_.is_in_transaction()) {
    deferred_.get().insert_or_assign(name, update);
  } else {
    QUORATE_CHECK(write(name, update));
  }
  return forget_full(now_ms);
}

Status Buckets::forget_used(std::uint64_t from_ms, std::uint64_t to_ms) {
  known_.forget();
  return database_.run("DELETE FROM bucket WHERE updated_ms >= ?1 AND updated_ms < ?2", from_ms,
                       to_ms);
}

// Deletes some buckets that are full again. They may stay in the read cache, which is harmless
// because a full bucket behaves like a missing one.
Status Buckets::forget_full(std::uint64_t now_ms) {
  // The DELETE runs at most once per transaction. Each `take()` adds to the next one's budget.
  to_forget_ += forgotten_at_once;
  if (forgot_in_ == database_.begun()) return Done{};
  forgot_in_ = database_.begun();
  // The bucket must also be full by the slowest replica's clock. Otherwise that replica would see
  // it refill early.
  const std::int64_t full_by_ms =
      static_cast<std::int64_t>(now_ms) - (database_.server() != nullptr ? replicas_apart_ms : 0);
  // PostgreSQL may plan IN as a join that scans the whole table. ANY (ARRAY(...)) avoids that.
  return database_.run(database_.dialect() == sql::Dialect::sqlite
                           ? "DELETE FROM bucket WHERE name IN (SELECT name FROM bucket WHERE "
                             "full_ms <= ?1 LIMIT ?2)"
                           : "DELETE FROM bucket WHERE name = ANY (ARRAY(SELECT name FROM bucket "
                             "WHERE full_ms <= ?1 ORDER BY full_ms LIMIT ?2))",
                       full_by_ms, std::exchange(to_forget_, 0));
}

}  // namespace quorate::store
