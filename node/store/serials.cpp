#include "node/store/serials.h"

#include <endian.h>

#include <algorithm>
#include <cstring>
#include <deque>

#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/sha256.h"

namespace quorate::store::serial_packs {

// Packs are an on-disk cache that lets a node start without scanning the table `live`, whose rows
// are scattered over the SQLite file.
//
// Once `live` has 65,536 rows, its serials are also stored in `live_pack`, thousands to a row. A
// trigger copies each new serial to `live_new`, where it stays until it is packed. The trigger is
// part of the database, so the cache stays complete even while an older release runs.
//
// `live` remains authoritative. A move to PostgreSQL omits the cache, and the cache is rebuilt if
// any part of it is missing or damaged.

// Serials, grouped by root and by highest byte. One part fits in the processor's cache, which makes
// it fast to split into buckets.
using Parts = std::map<ByteArray<32>, std::array<std::deque<std::uint64_t>, 256>>;

enum class From { packs, rows };

namespace {

constexpr std::size_t min_rows = 65'536;
constexpr std::size_t max_in_pack = 8192;

// The column `entries` has a u32 expiry and a u64 serial for each certificate, both big-endian.
// `due` is the median expiry: once pruning has passed it, the pack is worth compacting. The last
// entry is a checksum. Its expiry is 0, so earlier releases skip it as a pruned serial.
constexpr std::size_t entry_size = 12;
constexpr std::array drop_all = {"DROP TRIGGER IF EXISTS live_added",
                                 "DROP TABLE IF EXISTS live_new", "DROP TABLE IF EXISTS live_pack"};
// SQLite can't drop a table that has a damaged page. As a fallback, these statements remove the
// tables from the schema directly, which leaks their pages.
constexpr std::array forget_all = {
    "PRAGMA writable_schema=ON",
    "DELETE FROM sqlite_master WHERE tbl_name IN ('live_new', 'live_pack') OR name = 'live_added'"};
constexpr std::array create_all = {
    "CREATE TABLE live_new (root_id BLOB, serial INTEGER, valid_before INTEGER) STRICT",
    "CREATE TABLE live_pack (due INTEGER NOT NULL, root_id BLOB, entries BLOB NOT NULL) STRICT",
    "CREATE INDEX live_pack_by_due ON live_pack (due)",
    ("CREATE TRIGGER live_added AFTER INSERT ON live BEGIN"
     " INSERT INTO live_new VALUES (new.root_id, new.serial, new.valid_before); END")};

using RootId = ByteArray<32>;
using Entry = std::pair<std::uint32_t, std::uint64_t>;

std::uint32_t as_end(std::int64_t time_s) {
  return static_cast<std::uint32_t>(std::min<std::int64_t>(time_s, UINT32_MAX));
}

ByteArray<entry_size> checksum_entry(const RootId& root_id, ByteView entries) {
  ByteArray<entry_size> entry{};
  std::copy_n(encoding::sha256({root_id, entries}).begin(), sizeof(std::uint64_t),
              entry.begin() + sizeof(std::uint32_t));
  return entry;
}

Status run_all(sql::Database& database, std::span<const char* const> statements) {
  for (const char* sql : statements) QUORATE_CHECK(database.run(sql));
  return Done{};
}

struct State {
  bool has_packs;           // Both tables and the trigger exist.
  bool has_remains;         // At least one of the three exists.
  std::uint32_t first_end;  // The earliest expiry in `live`. Earlier entries were pruned.
};

Result<State> state_of(sql::Database& database) {
  QUORATE_TRY(sql::Query query,
              database.query("SELECT count(*), (SELECT min(valid_before) FROM live)"
                             " FROM sqlite_master WHERE name IN"
                             " ('live_new', 'live_pack', 'live_added')"));
  QUORATE_CHECK(query.step());
  return State{query.integer(0) == 3, query.integer(0) > 0,
               as_end(query.is_null(1) ? INT64_MAX : query.integer(1))};
}

// Passes each row's entries to `on_entries`, except those that expire before `first`. A row is
// either (root id, serial, expiry) or (root id, packed entries, NULL). Fails with `io` if a pack's
// checksum is wrong.
template <typename Take>
Status scan(sql::Query& query, std::uint32_t first, Take on_entries) {
  for (std::vector<Entry> entries;; entries.clear()) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return Done{};
    QUORATE_TRY(const RootId root_id, sql::exactly<32>(query.view(0)));
    if (!query.is_null(2)) entries.emplace_back(as_end(query.integer(2)), query.integer(1));
    const ByteView pack = entries.empty() ? query.view(1) : ByteView();
    ByteView rest = pack.first(pack.size() - std::min(pack.size(), entry_size));
    if (entries.empty() &&
        !std::ranges::equal(pack.subspan(rest.size()), checksum_entry(root_id, rest)))
      return fail(
          Code::io,
          "the cache had a wrong checksum: it is damaged, or was written by an earlier release");
    for (; rest.size() >= entry_size; rest = rest.subspan(entry_size)) {
      std::array<std::uint32_t, 3> words{};
      std::memcpy(words.data(), rest.data(), sizeof words);
      entries.emplace_back(be32toh(words[0]),
                           std::uint64_t{be32toh(words[1])} << 32U | be32toh(words[2]));
    }
    std::erase_if(entries, [first](const Entry& entry) { return entry.first < first; });
    QUORATE_CHECK(on_entries(root_id, entries));
  }
}

Status put(sql::Database& database, const RootId& root_id, std::vector<Entry> entries) {
  if (entries.empty()) return Done{};
  std::ranges::nth_element(entries, entries.begin() + std::ssize(entries) / 2);
  encoding::Writer out;
  for (const auto& [end, serial] : entries) out.u32(end).u64(serial);
  out.raw(checksum_entry(root_id, out.bytes()));
  return database.run("INSERT INTO live_pack VALUES (?1, ?2, ?3)",
                      entries[entries.size() / 2].first, root_id, out.bytes());
}

constexpr const char* all_rows = "SELECT root_id, serial, valid_before FROM live";
constexpr const char* all_packs =
    "SELECT * FROM live_new UNION ALL SELECT root_id, entries, NULL FROM live_pack";

Status write_packs(sql::Database& database, const State& state) {
  const auto [has_packs, has_remains, first] = state;
  if (!has_packs) {
    QUORATE_CHECK(run_all(database, drop_all));
    QUORATE_CHECK(run_all(database, create_all));
  }
  // This selects the packs to compact. The limit exceeds the number of roots with new serials, so
  // compaction keeps up with the packs that they add. Packs written below are not yet due, so the
  // SELECT and the DELETE match the same rows.
  const std::string due =
      " WHERE rowid IN (SELECT rowid FROM live_pack WHERE due < ?1 ORDER BY due"
      " LIMIT (SELECT 3 + count(DISTINCT root_id) FROM live_new))";
  QUORATE_TRY(sql::Query query, database.query(has_packs ? (all_packs + due).c_str() : all_rows));
  if (has_packs) query.bind(1, std::int64_t{first});
  std::map<RootId, std::vector<Entry>> packs;
  QUORATE_CHECK(scan(query, first, [&](const RootId& root_id, const std::vector<Entry>& entries) {
    std::vector<Entry>& pack = packs[root_id];
    pack.insert(pack.end(), entries.begin(), entries.end());
    return pack.size() < max_in_pack ? Status(Done{})
                                     : put(database, root_id, std::exchange(pack, {}));
  }));
  for (auto& [root_id, pack] : packs) QUORATE_CHECK(put(database, root_id, std::move(pack)));
  QUORATE_CHECK(database.run(("DELETE FROM live_pack" + due).c_str(), first));
  return database.run("DELETE FROM live_new");
}

}  // namespace

// Returns every serial in `live`. When read from the packs, the result may also contain pruned
// serials that expire no earlier than some row of `live`.
Result<Parts> read(sql::Database& database, From from) {
  QUORATE_TRY(const State state, state_of(database));
  QUORATE_TRY(sql::Query query,
              database.query(state.has_packs && from == From::packs ? all_packs : all_rows));
  Parts all;
  QUORATE_CHECK(scan(query, state.first_end, [&](const RootId& root_id, const auto& entries) {
    auto& parts = all[root_id];
    for (const auto& [end, serial] : entries) parts[serial >> 56U].push_back(serial);
    return Status(Done{});
  }));
  return all;
}

// Packs the new serials, and compacts a few packs that are at least half pruned. Runs its own
// transaction.
Status update(sql::Database& database, std::size_t live_rows) {
  QUORATE_TRY(const State state, state_of(database));
  if (!state.has_remains && live_rows < min_rows) return Done{};
  // The first packs are written to both the write-ahead log and the database file, and must leave
  // disk space for verdicts.
  if (!state.has_packs)
    QUORATE_CHECK(
        database.files().check_capacity(database.folder() / ".", 4 * entry_size * live_rows));
  return sql::in_transaction(database, [&] { return write_packs(database, state); });
}

// Removes the cache, even if it is damaged. Runs its own transactions.
Status remove(sql::Database& database) {
  Status removed = sql::in_transaction(database, [&] { return run_all(database, drop_all); });
  if (removed || !database.write_problem().empty()) return removed;
  removed = sql::in_transaction(database, [&] { return run_all(database, forget_all); });
  QUORATE_CHECK(database.run("PRAGMA writable_schema=RESET"));
  return removed;
}

}  // namespace quorate::store::serial_packs

namespace quorate::store {
namespace {

// The interval between updates of the packs. Only a leaf with an SSH certificate triggers an
// update, so the interval is a prime, which a short repeating pattern of records can't keep
// missing.
constexpr std::uint64_t leaves_between_packs = 4093;

std::size_t byte_of_serial(std::uint64_t serial, unsigned index) {
  return (serial >> (56 - 8 * index)) & 0xff;
}

ByteArray<6> rest_of_serial(std::uint64_t serial) {
  ByteArray<6> rest{};
  for (unsigned index = 0; index < rest.size(); ++index)
    rest[index] = static_cast<std::uint8_t>(byte_of_serial(serial, index + 2));
  return rest;
}

}  // namespace

Serials::Bucket& Serials::bucket_of(const Id& root_id, std::uint64_t serial) {
  auto& buckets = live_[root_id][byte_of_serial(serial, 0)];
  if (!buckets) buckets = std::make_unique<std::array<Bucket, 256>>();
  return (*buckets)[byte_of_serial(serial, 1)];
}

bool Serials::is_live(const Id& root_id, std::uint64_t serial) const {
  const auto set = live_.find(root_id);
  if (set == live_.end()) return false;
  const auto& buckets = set->second[byte_of_serial(serial, 0)];
  if (!buckets) return false;
  const Bucket& bucket = (*buckets)[byte_of_serial(serial, 1)];
  return std::ranges::find(bucket, rest_of_serial(serial)) != bucket.end();
}

void Serials::set_live(const Row& row, bool is_present) {
  Bucket& bucket = bucket_of(row.root_id, row.serial);
  const Rest rest = rest_of_serial(row.serial);
  const auto found = std::ranges::find(bucket, rest);
  if ((found != bucket.end()) == is_present) return;
  if (is_present) {
    // The bucket grows in small steps, because doubling would waste up to half of the memory.
    if (bucket.size() == bucket.capacity()) bucket.reserve(bucket.size() + bucket.size() / 16 + 4);
    bucket.push_back(rest);
    ++size_;
  } else {
    bucket.erase(found);
    if (bucket.size() < bucket.capacity() / 4) bucket.shrink_to_fit();
    --size_;
  }
}

Status Serials::load() {
  if (database_.server() != nullptr) return Done{};
  is_loaded_ = false;
  live_.clear();
  unsure_.clear();
  size_ = 0;
  QUORATE_TRY(has_derived_for_ever_,
              database_.has_row("SELECT 1 FROM serial WHERE serial < 0 OR serial >= ?1 LIMIT 1",
                                first_derived));
  Result<serial_packs::Parts> read = serial_packs::read(database_, serial_packs::From::packs);
  if (!read) {
    packs_ = Unexpected(read.error());
    read = serial_packs::read(database_, serial_packs::From::rows);
  }
  QUORATE_TRY(serial_packs::Parts all, std::move(read));
  std::array<std::vector<std::uint64_t>, 256> groups;  // One part's serials, by bucket.
  for (auto& [root_id, parts] : all) {
    for (auto& part : parts) {
      size_ += part.size();
      for (const std::uint64_t serial : std::exchange(part, {}))
        groups[byte_of_serial(serial, 1)].push_back(serial);
      for (std::vector<std::uint64_t>& group : groups) {
        if (group.empty()) continue;
        Bucket& bucket = bucket_of(root_id, group.front());
        bucket.resize(group.size());
        std::ranges::transform(group, bucket.begin(), rest_of_serial);
        group.clear();
      }
    }
  }
  is_loaded_ = true;
  are_packs_due_ = true;
  return Done{};
}

std::optional<std::string> Serials::update_packs() {
  if (!are_packs_due_ || !database_.write_problem().empty()) return std::nullopt;
  are_packs_due_ = false;
  if (packs_) packs_ = serial_packs::update(database_, size_);
  if (packs_) return std::nullopt;
  const std::string reason = std::exchange(packs_, Done{}).error().message;
  Status rebuilt = serial_packs::remove(database_);
  if (rebuilt) rebuilt = serial_packs::update(database_, size_);
  if (rebuilt) return "the cache of SSH serials was rebuilt: " + reason;
  return "the node goes on without its cache of SSH serials: " + rebuilt.error().message;
}

Status Serials::settle() {
  if (!is_loaded_) QUORATE_CHECK(load());
  const bool was_rolled_back = rolled_back_ != database_.rolled_back();
  if (was_rolled_back && !unsure_.empty() && !QUORATE_PLANTED(serials_survive_rollback)) {
    QUORATE_REACHED("serials: read again after a roll-back");
    QUORATE_TRY(sql::Query query, database_.query("SELECT 1 FROM live WHERE valid_before = ?1 AND"
                                                  " leaf = ?2 AND root_id = ?3 AND serial = ?4"));
    // All affected serials are removed before any is restored, because one serial can appear in two
    // rows if it was freed and then reserved again.
    for (const Row& row : unsure_) set_live(row, false);
    for (const Row& row : unsure_) {
      QUORATE_TRY(const bool is_there,
                  query.bind_all(row.valid_before, row.leaf, row.root_id, row.serial).step());
      query.reset();
      if (is_there) set_live(row, true);
    }
  }
  if (was_rolled_back || begun_ != database_.begun()) unsure_.clear();
  begun_ = database_.begun();
  rolled_back_ = database_.rolled_back();
  return Done{};
}

Serials::Taken* Serials::known(const Id& root_id, std::uint64_t serial) {
  Known& all = known_.get();
  const auto found = all.find({root_id, serial});
  return found == all.end() ? nullptr : &found->second;
}

Result<Serials::Taken> Serials::look_up(const Id& root_id, std::uint64_t serial) {
  if (const Taken* const usage = known(root_id, serial)) return *usage;
  QUORATE_TRY(sql::Query query,
              database_.select("SELECT request_id FROM serial WHERE root_id = ?1 AND serial = ?2 "
                               "UNION ALL SELECT NULL FROM live WHERE root_id = ?1 AND serial = ?2",
                               root_id, serial));
  for (Taken usage;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return usage;
    if (query.is_null(0)) {
      usage.is_live = true;
    } else {
      QUORATE_TRY(usage.for_ever_by, sql::exactly<32>(query.view(0)));
    }
  }
}

Result<std::optional<Serials::Holder>> Serials::holder(const Id& root_id, std::uint64_t serial) {
  if (database_.server() != nullptr) {
    QUORATE_TRY(const Taken usage, look_up(root_id, serial));
    if (!usage.for_ever_by && !usage.is_live) return std::optional<Holder>();
    return std::optional<Holder>(Holder{usage.for_ever_by});
  }
  QUORATE_CHECK(settle());
  if (serial < first_derived || has_derived_for_ever_) {
    QUORATE_TRY(
        const auto request_id,
        database_.value<Id>("SELECT request_id FROM serial WHERE root_id = ?1 AND serial = ?2",
                            root_id, serial));
    if (request_id) return std::optional<Holder>(Holder{request_id});
  }
  if (!is_live(root_id, serial)) return std::optional<Holder>();
  return std::optional<Holder>(Holder{std::nullopt});
}

Status Serials::put_live(const Row& row) {
  return database_.run(
      "INSERT INTO live (valid_before, leaf, root_id, serial) VALUES (?1, ?2, ?3, ?4)",
      row.valid_before, row.leaf, row.root_id, row.serial);
}

Status Serials::take_shared(const Certificate& certificate, const Id& request_id,
                            std::uint64_t leaf) {
  const auto& [root_id, serial, valid_before] = certificate;
  if (serial < first_derived) return take_for_ever(root_id, serial, request_id);
  QUORATE_TRY(const Taken before, look_up(root_id, serial));
  if (before.is_live || before.for_ever_by) return Done{};
  QUORATE_CHECK(
      put_live({sql::as_time(valid_before), static_cast<std::int64_t>(leaf), root_id, serial}));
  if (Taken* const usage = known(root_id, serial)) usage->is_live = true;
  return Done{};
}

Status Serials::take(const Certificate& certificate, const Id& request_id, std::uint64_t leaf) {
  if (database_.server() != nullptr) return take_shared(certificate, request_id, leaf);
  QUORATE_CHECK(settle());
  if (is_live(certificate.root_id, certificate.serial)) return Done{};
  if (certificate.serial < first_derived || size_ >= max_in_memory_)
    return take_for_ever(certificate.root_id, certificate.serial, request_id);
  const Row row{sql::as_time(certificate.valid_before), static_cast<std::int64_t>(leaf),
                certificate.root_id, certificate.serial};
  QUORATE_CHECK(put_live(row));
  unsure_.push_back(row);
  set_live(row, true);
  are_packs_due_ |= leaf % leaves_between_packs == 0;
  return Done{};
}

Status Serials::take_for_ever(const Id& root_id, std::uint64_t serial, const Id& request_id) {
  if (serial >= first_derived) has_derived_for_ever_ = true;
  QUORATE_CHECK(
      database_.run("INSERT INTO serial (root_id, serial, request_id) VALUES (?1, ?2, ?3) ON "
                    "CONFLICT (root_id, serial) DO NOTHING",
                    root_id, serial, request_id));
  Taken* const usage = known(root_id, serial);
  if (usage != nullptr && !usage->for_ever_by) usage->for_ever_by = request_id;
  return Done{};
}

Result<std::size_t> Serials::prune(std::uint64_t horizon_s, std::size_t max_rows) {
  if (horizon_s <= retention_s) return std::size_t{0};
  const bool is_shared = database_.server() != nullptr;
  if (!is_shared) QUORATE_CHECK(settle());
  const auto read = sql::row_of<Row, std::int64_t, std::int64_t, Id, std::uint64_t>;
  QUORATE_TRY(const std::vector<Row> rows,
              database_.all(read,
                            "SELECT valid_before, leaf, root_id, serial FROM live WHERE "
                            "valid_before < ?1 ORDER BY valid_before, leaf LIMIT ?2",
                            sql::as_time(horizon_s - retention_s), sql::as_time(max_rows)));
  if (rows.empty()) return std::size_t{0};
  QUORATE_CHECK(database_.run("DELETE FROM live WHERE (valid_before, leaf) <= (?1, ?2)",
                              rows.back().valid_before, rows.back().leaf));
  if (is_shared) {
    known_.forget();
    return rows.size();
  }
  for (const Row& row : rows) {
    unsure_.push_back(row);
    set_live(row, false);
  }
  return rows.size();
}

}  // namespace quorate::store
