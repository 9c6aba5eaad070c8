#include "node/store/verdicts.h"

#include <algorithm>

#include "crypto/base/plant.h"
#include "node/store/erasable_texts.h"
#include "node/store/pages.h"
#include "proto/ledger/record.h"

namespace quorate::store {
namespace {

// A row of the old table `verdict` counts as this many rows of the pruning budget, because deleting
// it also writes a random page of an index.
constexpr std::size_t weight_of_old_verdict = 8;

Unexpected<Error> answer_rewritten(std::uint64_t leaf, const char* problem) {
  return fail(Code::ledger_rewritten,
              "this node's ledger was rewritten: the stored verdict of leaf " +
                  std::to_string(leaf) + " " + problem +
                  "; keep the database as evidence and replace the node; never restore a backup");
}

sql::Query& bind_answer(sql::Query& query, std::uint64_t leaf, const AnswerRow& row) {
  query.bind_all(leaf, row.person).bind_view(3, row.policy_file).bind_view(4, row.lists);
  query.bind(5, row.valid_until).bind_view(6, row.reason_salt);
  return query.bind_view(7, row.listed).bind_view(8, row.proof);
}

Status check_old_verdicts(sql::Database& database, std::uint64_t size,
                          const Verdicts::RecordOf& record_of) {
  QUORATE_TRY(Pages old, Pages::from(database,
                                     "SELECT leaf, record FROM verdict WHERE leaf >= ?1"
                                     " ORDER BY leaf LIMIT ?2",
                                     Pages::lowest));
  for (;;) {
    QUORATE_TRY(const bool has_row, old.step());
    if (!has_row) return Done{};
    const auto leaf = old.row().number(0);
    if (leaf >= size) return answer_rewritten(leaf, "is beyond the end of the ledger");
    QUORATE_TRY(const Bytes ledger_record, record_of(leaf));
    if (ledger_record != old.row().blob(1))
      return answer_rewritten(leaf, "does not match that leaf");
  }
}

// Looks up all keys of a batch with one PostgreSQL query. Integers are passed as array literals,
// and 32-byte ids are concatenated. Each result row gives its table (`FoundIn`) and the 1-based
// index of its key. OFFSET 0 keeps the planner from turning the individual lookups into a join that
// scans the whole table.
constexpr const char* keys_of_batch =
    "SELECT 1, place, hit.leaf, NULL::bytea FROM unnest(convert_from(?1, 'UTF8')::bigint[],"
    " convert_from(?2, 'UTF8')::bigint[]) WITH ORDINALITY AS k (a, b, place),"
    " LATERAL (SELECT leaf FROM asked WHERE not_after = a AND request = b OFFSET 0) AS hit"
    " UNION ALL SELECT hit.kind, place, 0, hit.request_id"
    " FROM unnest(convert_from(?3, 'UTF8')::bigint[]) WITH ORDINALITY AS k (a, place),"
    " LATERAL (SELECT 2 AS kind, request_id FROM serial"
    " WHERE root_id = substr(?4::bytea, place::int * 32 - 31, 32) AND serial = a"
    " UNION ALL SELECT 3, NULL FROM live"
    " WHERE root_id = substr(?4::bytea, place::int * 32 - 31, 32) AND serial = a OFFSET 0) AS hit"
    " UNION ALL SELECT 4, place, 0, NULL"
    " FROM unnest(convert_from(?5, 'UTF8')::bigint[]) WITH ORDINALITY AS k (a, place),"
    " LATERAL (SELECT 1 FROM spent_nonce"
    " WHERE made = a AND hiding = substr(?6::bytea, place::int * 32 - 31, 32) OFFSET 0) AS hit";
enum FoundIn : std::int64_t { in_asked = 1, in_serial = 2, in_live = 3, in_spent_nonce = 4 };

template <typename Map, typename NumberOf>
std::string array_of_keys(const Map& map, NumberOf number_of) {
  std::string text = "{";
  for (const auto& entry : map) {
    if (text.size() > 1) text += ',';
    text += std::to_string(number_of(entry.first));
  }
  return text + '}';
}

template <typename Map, typename IdOf>
Bytes row_of_keys(const Map& map, IdOf id_of) {
  Bytes ids;
  for (const auto& entry : map) append(ids, id_of(entry.first));
  return ids;
}

// Accesses a map's values by the 1-based indexes that `keys_of_batch` returns, with a bounds check.
template <typename Map>
class ByIndex {
 public:
  using Value = typename Map::mapped_type;
  explicit ByIndex(Map& map) {
    for (auto& entry : map) values_.push_back(&entry.second);
  }
  Result<Value*> at(std::int64_t index) const {
    if (index < 1 || index > std::ssize(values_))
      return fail(
          Code::io,
          "internal error: the database returned a key that was not queried; please report this");
    return values_[static_cast<std::size_t>(index - 1)];
  }

 private:
  std::vector<Value*> values_;
};

}  // namespace

Result<std::vector<std::uint64_t>> Verdicts::leaves_of(std::uint64_t not_after,
                                                       const Hash& request_id) {
  const RequestIndexKey key{sql::as_time(not_after), short_id(request_id)};
  const auto& known = known_.get().leaves;
  if (const auto found = known.find(key); found != known.end()) return found->second;
  return query_leaves(key);
}

Result<std::vector<std::uint64_t>> Verdicts::query_leaves(const RequestIndexKey& key) {
  return database_.all(sql::row_of<std::uint64_t>,
                       "SELECT leaf FROM asked WHERE not_after = ?1 AND request = ?2 ORDER BY leaf",
                       key.first, key.second);
}

Result<AnswerRow> Verdicts::answer(std::uint64_t leaf) {
  QUORATE_TRY(sql::Query query,
              database_.select("SELECT person, policy_file, lists, stands_until, reason_salt, "
                               "listed, proof FROM answer WHERE leaf = ?1",
                               leaf));
  QUORATE_TRY(const bool has_row, query.step());
  if (!has_row) return answer_rewritten(leaf, "is missing");
  AnswerRow row;
  if (!query.read(row.person, row.policy_file, row.lists, row.valid_until, row.reason_salt,
                  row.listed, row.proof))
    return answer_rewritten(leaf, "has a column of a wrong size");
  return row;
}

Status Verdicts::put(std::uint64_t not_after, const Hash& request_id, std::uint64_t leaf,
                     const AnswerRow& row) {
  const RequestIndexKey key{sql::as_time(not_after), short_id(request_id)};
  QUORATE_CHECK(database_.run("INSERT INTO asked (not_after, request, leaf) VALUES (?1, ?2, ?3)",
                              key.first, key.second, leaf));
  known_.get().unanswered = {};
  auto& known = known_.get().leaves;
  if (const auto found = known.find(key); found != known.end())
    found->second.insert(std::ranges::upper_bound(found->second, leaf), leaf);
  QUORATE_TRY(
      sql::Query query,
      database_.query("INSERT INTO answer (leaf, person, policy_file, lists, stands_until,"
                      " reason_salt, listed, proof) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)"));
  return bind_answer(query, leaf, row).run();
}

Status Verdicts::renew(std::uint64_t leaf, const AnswerRow& row) {
  QUORATE_TRY(sql::Query query, database_.query("UPDATE answer SET person = ?2, policy_file = ?3,"
                                                " lists = ?4, stands_until = ?5, reason_salt = ?6,"
                                                " listed = ?7, proof = ?8 WHERE leaf = ?1"));
  return bind_answer(query, leaf, row).run();
}

Status Verdicts::spend(std::uint64_t created_s, const ByteArray<32>& hiding) {
  // The simulator plants these two bugs in the nonce pool. This check would mask them.
  if (QUORATE_PLANTED(nonce_kept_after_use) || QUORATE_PLANTED(nonces_on_disk)) return Done{};
  const Nonce key{sql::as_time(created_s), hiding};
  auto& known = known_.get().is_spent;
  const auto found = known.find(key);
  if (found == known.end()) {
    QUORATE_TRY(const std::uint64_t inserted,
                database_.run_and_count(
                    "INSERT INTO spent_nonce (made, hiding) VALUES (?1, ?2) ON CONFLICT DO NOTHING",
                    key.first, hiding));
    if (inserted == 1) return Done{};
  } else if (!std::exchange(found->second, true)) {
    // This deliberately has no ON CONFLICT: if the cache is wrong and the row exists, the
    // transaction fails.
    return database_.run("INSERT INTO spent_nonce (made, hiding) VALUES (?1, ?2)", key.first,
                         hiding);
  }
  return fail(Code::nonce_spent,
              "this commitment was spent before, and the node never signs twice with one nonce: "
              "was this machine resumed from a snapshot?");
}

// Remembers the highest pruned leaf, so that `highest_leaf()` still accounts for it.
Status Verdicts::note_pruned(std::int64_t leaf) {
  return database_.run(
      "INSERT INTO pruned (number, leaf) VALUES (1, ?1) ON CONFLICT (number) DO UPDATE SET leaf = "
      "?1 WHERE pruned.leaf < ?1",
      leaf);
}

Result<std::vector<Verdicts::RequestIndexRow>> Verdicts::oldest_requests(std::uint64_t before_s,
                                                                         std::size_t count) {
  return database_.all(sql::row_of<RequestIndexRow, std::int64_t, std::int64_t, std::int64_t>,
                       "SELECT not_after, request, leaf FROM asked WHERE not_after < ?1 ORDER "
                       "BY not_after, request, leaf LIMIT ?2",
                       sql::as_time(before_s), sql::as_time(count));
}

// Prunes a local file. Within one second of `not_after`, `asked` is in random order, and deleting
// in that order would write a page of `answer` for nearly every row. The rows are therefore read in
// bulk, and each second's rows are deleted in leaf order.
Result<std::size_t> Verdicts::prune_answers_by_leaf(std::uint64_t before_s, std::size_t max_rows) {
  constexpr std::size_t sorted_rows = 4096;
  std::size_t count = 0;
  std::int64_t highest = -1;
  while (count < max_rows) {
    // The time is checked again, because the horizon may have been lowered since the queue was
    // read.
    if (to_prune_.empty() || to_prune_.back()[0] >= sql::as_time(before_s)) {
      QUORATE_TRY(to_prune_, oldest_requests(before_s, sorted_rows));
      if (to_prune_.empty()) break;
      // The limit may have cut off some rows of the last second. That second is left for the next
      // refill, so that its pages are not written twice.
      if (const std::int64_t last_s = to_prune_.back()[0];
          to_prune_.size() == sorted_rows && to_prune_.front()[0] < last_s)
        std::erase_if(to_prune_, [&](const RequestIndexRow& row) { return row[0] == last_s; });
      std::ranges::sort(to_prune_, std::greater(),
                        [](const RequestIndexRow& row) { return std::pair(row[0], row[2]); });
    }
    const auto [not_after, request, leaf] = to_prune_.back();
    to_prune_.pop_back();
    QUORATE_TRY(const std::uint64_t deleted_keys,
                database_.run_and_count(
                    "DELETE FROM asked WHERE not_after = ?1 AND request = ?2 AND leaf = ?3",
                    not_after, request, leaf));
    ++count;
    if (deleted_keys == 0) continue;  // The row was erased after it was queued.
    QUORATE_TRY(const std::uint64_t answers,
                database_.run_and_count("DELETE FROM answer WHERE leaf = ?1", leaf));
    if (answers > 0) highest = std::max(highest, leaf);
  }
  if (highest >= 0) QUORATE_CHECK(note_pruned(highest));
  return count;
}

// On a server, each statement costs a round trip, so the rows are deleted as one range.
Result<std::size_t> Verdicts::prune_answers(std::uint64_t before_s, std::size_t max_rows) {
  if (database_.server() == nullptr) return prune_answers_by_leaf(before_s, max_rows);
  QUORATE_TRY(const std::vector<RequestIndexRow> keys, oldest_requests(before_s, max_rows));
  if (keys.empty()) return std::size_t{0};
  known_.forget();
  const RequestIndexRow& last = keys.back();
  // PostgreSQL may plan IN as a join that scans the whole table. ANY (ARRAY(...)) avoids that.
  QUORATE_TRY(
      sql::Query answers,
      database_.select(database_.dialect() == sql::Dialect::sqlite
                           ? "DELETE FROM answer WHERE leaf IN (SELECT leaf FROM asked WHERE "
                             "(not_after, request, leaf) <= (?1, ?2, ?3)) RETURNING leaf"
                           : "DELETE FROM answer WHERE leaf = ANY (ARRAY(SELECT leaf FROM asked "
                             "WHERE (not_after, request, leaf) <= (?1, ?2, ?3))) RETURNING leaf",
                       last[0], last[1], last[2]));
  std::int64_t highest = -1;
  for (;;) {
    QUORATE_TRY(const bool has_row, answers.step());
    if (!has_row) break;
    highest = std::max(highest, answers.integer(0));
  }
  QUORATE_CHECK(database_.run("DELETE FROM asked WHERE (not_after, request, leaf) <= (?1, ?2, ?3)",
                              last[0], last[1], last[2]));
  if (highest >= 0) QUORATE_CHECK(note_pruned(highest));
  return keys.size();
}

Result<std::size_t> Verdicts::prune_nonces(std::uint64_t before_s, std::size_t max_rows) {
  using Key = std::pair<std::int64_t, Bytes>;
  const auto read = sql::row_of<Key, std::int64_t, Bytes>;
  QUORATE_TRY(const bool has_any,
              database_.has_row("SELECT 1 FROM spent_nonce WHERE made < ?1 ORDER BY made LIMIT 1",
                                sql::as_time(before_s)));
  if (!has_any) return std::size_t{0};
  QUORATE_TRY(const std::optional<Key> first_kept,
              database_.first(read,
                              "SELECT made, hiding FROM spent_nonce WHERE made < ?1 ORDER BY made, "
                              "hiding LIMIT 1 OFFSET ?2",
                              sql::as_time(before_s), sql::as_time(max_rows)));
  known_.forget();
  const auto [created_s, hiding] = first_kept.value_or(Key{sql::as_time(before_s), {}});
  QUORATE_TRY(const std::uint64_t count,
              database_.run_and_count("DELETE FROM spent_nonce WHERE (made, hiding) < (?1, ?2)",
                                      created_s, hiding));
  return static_cast<std::size_t>(count);
}

// Empties the tables of layouts 2 and 3, regardless of the horizon. The migration has copied the
// verdicts that are still needed. The old spent commitments are obsolete, because a nonce pair
// never outlives the process that created it.
Result<bool> Verdicts::prune_old_tables(std::size_t max_rows) {
  QUORATE_TRY(const bool has_spent, database_.has_row("SELECT 1 FROM spent LIMIT 1"));
  if (has_spent) {
    QUORATE_CHECK(
        database_.run("DELETE FROM spent WHERE hiding <= (SELECT hiding FROM (SELECT hiding"
                      " FROM spent ORDER BY hiding LIMIT ?1) AS slice"
                      " ORDER BY hiding DESC LIMIT 1)",
                      sql::as_time(max_rows)));
    return true;
  }
  QUORATE_TRY(const bool has_listed, database_.has_row("SELECT 1 FROM listed LIMIT 1"));
  if (has_listed) {
    QUORATE_CHECK(
        database_.run("DELETE FROM listed"
                      " WHERE (request_id, evidence) <= (SELECT request_id, evidence"
                      " FROM (SELECT request_id, evidence FROM listed"
                      " ORDER BY 1, 2 LIMIT ?1) AS slice ORDER BY 1 DESC, 2 DESC LIMIT 1)",
                      sql::as_time(max_rows)));
    return true;
  }
  QUORATE_TRY(
      const auto highest,
      database_.value<std::int64_t>(
          "SELECT max(leaf) FROM (SELECT leaf FROM verdict ORDER BY leaf LIMIT ?1) AS oldest",
          sql::as_time(max_rows / weight_of_old_verdict + 1)));
  if (!highest) return false;
  QUORATE_CHECK(database_.run("DELETE FROM verdict WHERE leaf <= ?1", *highest));
  QUORATE_CHECK(note_pruned(*highest));
  return true;
}

// Each of the three growing tables gets a third of the budget, so that a backlog in one can't
// starve the others. The old tables get what is left.
Result<bool> Verdicts::prune(std::uint64_t horizon_s, std::size_t max_rows) {
  const std::size_t max_per_table = std::max<std::size_t>(max_rows / 3, 1);
  const std::uint64_t before_s = horizon_s - std::min(horizon_s, retention_s);
  QUORATE_TRY(const std::size_t answers, prune_answers(before_s, max_per_table));
  QUORATE_TRY(const std::size_t nonces, prune_nonces(before_s, max_per_table));
  QUORATE_TRY(const std::size_t freed, serials_.prune(horizon_s, max_per_table));
  if (std::max({answers, nonces, freed}) == max_per_table) return true;
  return prune_old_tables(std::max(max_rows, 3 * max_per_table) - answers - nonces - freed);
}

Result<bool> Verdicts::is_unanswered(std::int64_t leaf) {
  if (const auto [from, to] = known_.get().unanswered; from <= leaf && leaf < to) return true;
  QUORATE_TRY(const std::int64_t next,
              database_.value_or(
                  INT64_MAX,
                  "SELECT min(leaf) FROM (SELECT min(leaf) AS leaf FROM answer WHERE leaf >= ?1 "
                  "UNION ALL SELECT min(leaf) FROM verdict WHERE leaf >= ?1) AS each_table",
                  leaf));
  known_.get().unanswered = {leaf, next};
  return leaf < next;
}

Result<std::size_t> Verdicts::erase_of_leaf(std::uint64_t leaf) {
  const std::int64_t number = static_cast<std::int64_t>(leaf);
  if (database_.server() != nullptr) {
    QUORATE_TRY(const bool has_none, is_unanswered(number));
    if (has_none) return std::size_t{0};
  }
  known_.forget();
  QUORATE_TRY(const auto old,
              database_.value<Bytes>("SELECT request_id FROM verdict WHERE leaf = ?1", number));
  if (old) {
    QUORATE_CHECK(database_.run("DELETE FROM listed WHERE request_id = ?1", *old));
    QUORATE_CHECK(database_.run("DELETE FROM verdict WHERE leaf = ?1", number));
  }
  QUORATE_TRY(const std::uint64_t count,
              database_.run_and_count("DELETE FROM answer WHERE leaf = ?1", number));
  const auto erased = static_cast<std::size_t>(count);
  if (erased == 0) return std::size_t{old ? 1U : 0U};

  // The key of the row in `asked` comes from the leaf's record. If the leaf has been archived, its
  // request expired long ago, and pruning deletes that row.
  QUORATE_TRY(sql::Query leaf_query,
              database_.select("SELECT data FROM leaf WHERE number = ?1", number));
  QUORATE_TRY(const bool has_leaf, leaf_query.step());
  if (!has_leaf) return erased;
  const auto decoded = ledger::decode_leaf(leaf_query.view(0));
  const auto* verdict = decoded ? std::get_if<ledger::Verdict>(&decoded->record.body) : nullptr;
  if (verdict == nullptr) return erased;
  QUORATE_CHECK(
      database_.run("DELETE FROM asked WHERE not_after = ?1 AND request = ?2 AND leaf = ?3",
                    sql::as_time(verdict->not_after), short_id(verdict->request_id), number));
  return erased;
}

Result<std::optional<std::uint64_t>> Verdicts::highest_leaf() {
  return database_.value<std::uint64_t>(
      "SELECT max(leaf) FROM (SELECT max(leaf) AS leaf FROM answer UNION ALL SELECT max(leaf) FROM "
      "verdict UNION ALL SELECT leaf FROM pruned) AS each_table");
}

Status Verdicts::check_found(const Ahead& requests, const std::vector<std::uint64_t>& leaves) {
  QUORATE_CHECK(read_ahead(requests));
  for (std::size_t i = 0; i < leaves.size(); ++i) {
    const auto& [not_after, request_id] = requests.requests[i];
    QUORATE_TRY(const auto found, leaves_of(not_after, request_id));
    if (!std::binary_search(found.begin(), found.end(), leaves[i]))
      return answer_rewritten(leaves[i], "can't be found by that leaf's request id");
  }
  return Done{};
}

Status Verdicts::check_all(std::uint64_t size, const RecordOf& record_of) {
  QUORATE_CHECK(check_old_verdicts(database_, size, record_of));
  QUORATE_TRY(Pages answers, Pages::from(database_,
                                         "SELECT leaf FROM answer WHERE leaf >= ?1"
                                         " ORDER BY leaf LIMIT ?2",
                                         Pages::lowest));
  const std::int64_t batch_size = database_.server() == nullptr ? 1 : Pages::max_row_count;
  Ahead requests;
  std::vector<std::uint64_t> leaves;
  const auto check_gathered = [&] {
    // A temporary object keeps these keys out of this object's cache. The caller may not be in a
    // locked transaction, in which case nothing would ever clear them.
    Status checked = Verdicts(database_).check_found(requests, leaves);
    requests.requests.clear();
    leaves.clear();
    return checked;
  };
  for (;;) {
    QUORATE_TRY(const bool has_row, answers.step());
    if (!has_row) return check_gathered();
    const auto leaf = answers.row().number(0);
    if (leaf >= size) return answer_rewritten(leaf, "is beyond the end of the ledger");
    QUORATE_TRY(const Bytes ledger_record, record_of(leaf));
    const auto decoded = ledger::decode_record(ledger_record);
    const auto* verdict = decoded ? std::get_if<ledger::Verdict>(&decoded->body) : nullptr;
    if (verdict == nullptr) return answer_rewritten(leaf, "does not match that leaf");
    requests.requests.emplace_back(verdict->not_after, verdict->request_id);
    leaves.push_back(leaf);
    if (std::ssize(leaves) == batch_size) QUORATE_CHECK(check_gathered());
  }
}

Status Verdicts::read_ahead(const Ahead& ahead) {
  if (database_.server() == nullptr) return Done{};
  Known known;
  Serials::Known serials;
  for (const auto& [not_after, request_id] : ahead.requests)
    known.leaves.try_emplace(RequestIndexKey{sql::as_time(not_after), short_id(request_id)});
  for (const auto& key : ahead.serials) serials.try_emplace(key);
  for (const auto& [created_s, hiding] : ahead.nonces)
    known.is_spent.try_emplace(Nonce{sql::as_time(created_s), hiding}, false);
  if (known.leaves.empty() && serials.empty() && known.is_spent.empty()) return Done{};

  // The results enter the caches only on success. After a partial read, the remaining keys would
  // wrongly appear unused.
  QUORATE_CHECK(database_.dialect() == sql::Dialect::postgres ? read_at_once(known, serials)
                                                              : read_one_by_one(known, serials));
  known_.get().leaves.merge(known.leaves);
  known_.get().is_spent.merge(known.is_spent);
  serials_.known_.get().merge(serials);
  return Done{};
}

void Verdicts::forget_transaction() {
  known_.forget();
  serials_.known_.forget();
}

Status Verdicts::read_at_once(Known& known, Serials::Known& serials) {
  const auto first = [](const auto& key) { return key.first; };
  const auto second = [](const auto& key) { return key.second; };
  QUORATE_TRY(
      sql::Query query,
      database_.select(
          keys_of_batch, array_of_keys(known.leaves, first), array_of_keys(known.leaves, second),
          array_of_keys(serials,
                        [](const auto& key) { return static_cast<std::int64_t>(key.second); }),
          row_of_keys(serials, first), array_of_keys(known.is_spent, first),
          row_of_keys(known.is_spent, second)));

  const ByIndex leaves_at(known.leaves);
  const ByIndex usage_at(serials);
  const ByIndex spent_at(known.is_spent);
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) break;
    const std::int64_t table = query.integer(0);
    const std::int64_t index = query.integer(1);
    if (table == in_asked) {
      QUORATE_TRY(auto* const leaves, leaves_at.at(index));
      leaves->push_back(query.number(2));
    } else if (table == in_serial) {
      QUORATE_TRY(auto* const usage, usage_at.at(index));
      QUORATE_TRY(usage->for_ever_by, sql::exactly<32>(query.view(3)));
    } else if (table == in_live) {
      QUORATE_TRY(auto* const usage, usage_at.at(index));
      usage->is_live = true;
    } else if (table == in_spent_nonce) {
      QUORATE_TRY(bool* const is_spent, spent_at.at(index));
      *is_spent = true;
    }
  }
  for (auto& [key, leaves] : known.leaves) std::sort(leaves.begin(), leaves.end());
  return Done{};
}

// Only the simulator has a shared database in SQLite's dialect. Its queries cost no round trips.
Status Verdicts::read_one_by_one(Known& known, Serials::Known& serials) {
  for (auto& [key, leaves] : known.leaves) {
    QUORATE_TRY(leaves, query_leaves(key));
  }
  for (auto& [key, usage] : serials) {
    QUORATE_TRY(usage, serials_.look_up(key.first, key.second));
  }
  QUORATE_TRY(sql::Query query,
              database_.query("SELECT 1 FROM spent_nonce WHERE made = ?1 AND hiding = ?2"));
  for (auto& [key, is_spent] : known.is_spent) {
    QUORATE_TRY(is_spent, query.bind(1, key.first).bind(2, key.second).step());
    query.reset();
  }
  return Done{};
}

}  // namespace quorate::store
