#include "node/store/serial_packs.h"

#include <endian.h>

#include <algorithm>
#include <cstring>

#include "node/store/exactly.h"
#include "proto/encoding/writer.h"

namespace quorate::store::serial_packs {
namespace {

constexpr std::size_t least_rows = 65'536;
constexpr std::size_t most_in_pack = 8192;

// `entries` has a u32 end and a u64 serial for each certificate. `due` is the median of the ends.
constexpr std::array make_anew = {
    "DROP TRIGGER IF EXISTS live_added",
    "DROP TABLE IF EXISTS live_new",
    "DROP TABLE IF EXISTS live_pack",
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

struct State {
  bool has_packs;           // both tables and the trigger
  bool has_remains;         // any of the three
  std::uint32_t first_end;  // in `live`; what ends earlier is pruned
};

Result<State> state_of(Database& database) {
  QUORATE_TRY(Query query, database.query("SELECT count(*), (SELECT min(valid_before) FROM live)"
                                          " FROM sqlite_master WHERE name IN"
                                          " ('live_new', 'live_pack', 'live_added')"));
  QUORATE_CHECK(query.step());
  return State{query.integer(0) == 3, query.integer(0) > 0,
               as_end(query.is_null(1) ? INT64_MAX : query.integer(1))};
}

// A row has a root, and then either a serial and its end, or the entries of a pack and NULL.
template <typename Take>
Status scan(Query& query, std::uint32_t first, Take take) {
  for (std::vector<Entry> entries;; entries.clear()) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return Done{};
    QUORATE_TRY(const RootId root_id, exactly<32>(query.view(0)));
    if (!query.is_null(2)) entries.emplace_back(as_end(query.integer(2)), query.integer(1));
    ByteView rest = entries.empty() ? query.view(1) : ByteView();
    for (; rest.size() >= 12; rest = rest.subspan(12)) {
      std::array<std::uint32_t, 3> words{};
      std::memcpy(words.data(), rest.data(), sizeof words);
      entries.emplace_back(be32toh(words[0]),
                           std::uint64_t{be32toh(words[1])} << 32U | be32toh(words[2]));
    }
    if (!rest.empty())
      return fail(Code::io, "a cache is damaged; run: sqlite3 node.db 'DROP TABLE live_pack'");
    std::erase_if(entries, [first](const Entry& entry) { return entry.first < first; });
    QUORATE_CHECK(take(root_id, entries));
  }
}

Status put(Database& database, const RootId& root_id, std::vector<Entry> entries) {
  if (entries.empty()) return Done{};
  std::ranges::nth_element(entries, entries.begin() + std::ssize(entries) / 2);
  layout::Writer out;
  for (const auto& [end, serial] : entries) out.u32(end).u64(serial);
  QUORATE_TRY(Query query, database.query("INSERT INTO live_pack VALUES (?1, ?2, ?3)"));
  query.bind(1, std::int64_t{entries[entries.size() / 2].first});
  return query.bind(2, root_id).bind(3, out.bytes()).run();
}

constexpr const char* all_rows = "SELECT root_id, serial, valid_before FROM live";
constexpr const char* all_packs =
    "SELECT * FROM live_new UNION ALL SELECT root_id, entries, NULL FROM live_pack";

}  // namespace

Result<Parts> read(Database& database) {
  QUORATE_TRY(const State state, state_of(database));
  QUORATE_TRY(Query query, database.query(state.has_packs ? all_packs : all_rows));
  Parts all;
  QUORATE_CHECK(scan(query, state.first_end, [&](const RootId& root_id, const auto& entries) {
    auto& parts = all[root_id];
    for (const auto& [end, serial] : entries) parts[serial >> 56U].push_back(serial);
    return Status(Done{});
  }));
  return all;
}

Status update(Database& database, std::size_t live_rows) {
  QUORATE_TRY(const State state, state_of(database));
  const auto [has_packs, has_remains, first] = state;
  if (!has_remains && live_rows < least_rows) return Done{};
  if (!has_packs) {
    for (const char* sql : make_anew) QUORATE_CHECK(database.run(sql));
  }
  // More than the busy roots add. Those that are written meanwhile are not due, so both statements mean
  // the same ones.
  const std::string due =
      " WHERE rowid IN (SELECT rowid FROM live_pack WHERE due < ?1 ORDER BY due"
      " LIMIT (SELECT 3 + count(DISTINCT root_id) FROM live_new))";
  QUORATE_TRY(Query query, database.query(has_packs ? (all_packs + due).c_str() : all_rows));
  if (has_packs) query.bind(1, std::int64_t{first});
  std::map<RootId, std::vector<Entry>> packs;
  QUORATE_CHECK(scan(query, first, [&](const RootId& root_id, const std::vector<Entry>& entries) {
    std::vector<Entry>& pack = packs[root_id];
    pack.insert(pack.end(), entries.begin(), entries.end());
    return pack.size() < most_in_pack ? Status(Done{})
                                      : put(database, root_id, std::exchange(pack, {}));
  }));
  for (auto& [root_id, pack] : packs) QUORATE_CHECK(put(database, root_id, std::move(pack)));
  QUORATE_TRY(Query thinned, database.query(("DELETE FROM live_pack" + due).c_str()));
  QUORATE_CHECK(thinned.bind(1, std::int64_t{first}).run());
  return database.run("DELETE FROM live_new");
}

}  // namespace quorate::store::serial_packs
