#include "node/store/verdicts.h"

#include <algorithm>

#include "crypto/base/plant.h"
#include "node/store/columns.h"
#include "node/store/erasable_texts.h"
#include "node/store/exactly.h"
#include "node/store/pages.h"
#include "node/store/read_rows.h"
#include "proto/ledger/record.h"

namespace quorate::store {
namespace {

// Deleting a row of the old table `verdict` changes a page of an index that lies anywhere.
constexpr std::size_t weight_of_old_verdict = 8;

Unexpected<Error> answer_rewritten(std::uint64_t leaf, const char* what) {
  return fail(Code::ledger_rewritten,
              "this node's ledger was rewritten: the stored verdict of leaf " +
                  std::to_string(leaf) + " " + what);
}

template <std::size_t n>
bool read_fixed_column(const Query& row, int column, ByteArray<n>& out) {
  const ByteView bytes = row.view(column);
  if (bytes.size() != n) return false;
  std::copy(bytes.begin(), bytes.end(), out.begin());
  return true;
}

Query& bind_answer(Query& query, std::uint64_t leaf, const AnswerRow& row) {
  query.bind(1, as_bits(leaf)).bind(2, row.person).bind(3, row.policy_file).bind(4, row.lists);
  query.bind(5, as_bits(row.stands_until)).bind(6, row.reason_salt).bind(7, row.listed);
  return query.bind(8, row.proof);
}

Status delete_by_number(Database& database, const char* sql, std::int64_t number) {
  QUORATE_TRY(Query query, database.query(sql));
  return query.bind(1, number).run();
}

Result<bool> has_any_row(Database& database, const char* sql) {
  QUORATE_TRY(Query query, database.query(sql));
  return query.step();
}

Status check_old_verdicts(Database& database, std::uint64_t size,
                          const Verdicts::RecordOf& record_of) {
  QUORATE_TRY(Pages old, Pages::from(database,
                                     "SELECT leaf, record FROM verdict WHERE leaf >= ?1"
                                     " ORDER BY leaf LIMIT ?2",
                                     Pages::lowest));
  for (;;) {
    QUORATE_TRY(const bool has_row, old.step());
    if (!has_row) return Done{};
    const auto leaf = static_cast<std::uint64_t>(old.row().integer(0));
    if (leaf >= size) return answer_rewritten(leaf, "names no leaf");
    QUORATE_TRY(const Bytes stands, record_of(leaf));
    if (stands != old.row().blob(1))
      return answer_rewritten(leaf, "is not the one that stands there");
  }
}

// Numbers come as the text of an array, and ids of 32 bytes in a row. Each row that is found names its
// table, and the place of its key, from 1. OFFSET 0 keeps a look-up one: the planner can't make a join
// of it that reads the whole table.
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

// The values of a map by the places of their keys.
template <typename Map>
class ByIndex {
 public:
  using Value = typename Map::mapped_type;
  explicit ByIndex(Map& map) {
    for (auto& entry : map) values_.push_back(&entry.second);
  }
  Result<Value*> at(std::int64_t index) const {
    if (index < 1 || index > std::ssize(values_))
      return fail(Code::io, "the database answered for a key that was not asked for");
    return values_[static_cast<std::size_t>(index - 1)];
  }

 private:
  std::vector<Value*> values_;
};

}  // namespace

Result<std::vector<std::uint64_t>> Verdicts::leaves_of(std::uint64_t not_after,
                                                       const Hash& request_id) {
  const Asked key{as_time(not_after), short_id(request_id)};
  const auto& known = known_.get().leaves;
  if (const auto found = known.find(key); found != known.end()) return found->second;
  return query_leaves(key);
}

Result<std::vector<std::uint64_t>> Verdicts::query_leaves(const Asked& key) {
  QUORATE_TRY(Query query, database_.query("SELECT leaf FROM asked WHERE not_after = ?1 AND"
                                           " request = ?2 ORDER BY leaf"));
  query.bind(1, key.first).bind(2, key.second);
  return read_rows<std::uint64_t>(query, [](const Query& row) -> Result<std::uint64_t> {
    return static_cast<std::uint64_t>(row.integer(0));
  });
}

Result<AnswerRow> Verdicts::answer(std::uint64_t leaf) {
  QUORATE_TRY(Query query,
              database_.query("SELECT person, policy_file, lists, stands_until,"
                              " reason_salt, listed, proof FROM answer WHERE leaf = ?1"));
  QUORATE_TRY(const bool has_row, query.bind(1, as_bits(leaf)).step());
  if (!has_row) return answer_rewritten(leaf, "is missing");
  AnswerRow row;
  if (!read_fixed_column(query, 1, row.policy_file) || !read_fixed_column(query, 2, row.lists) ||
      !read_fixed_column(query, 4, row.reason_salt)) {
    return answer_rewritten(leaf, "has a column of a wrong size");
  }
  row.person = query.text(0);
  row.stands_until = static_cast<std::uint64_t>(query.integer(3));
  row.listed = query.blob(5);
  row.proof = query.blob(6);
  return row;
}

Status Verdicts::put(std::uint64_t not_after, const Hash& request_id, std::uint64_t leaf,
                     const AnswerRow& row) {
  QUORATE_TRY(Query asked,
              database_.query("INSERT INTO asked (not_after, request, leaf) VALUES (?1, ?2, ?3)"));
  const Asked key{as_time(not_after), short_id(request_id)};
  QUORATE_CHECK(asked.bind(1, key.first).bind(2, key.second).bind(3, as_bits(leaf)).run());
  known_.get().unanswered = {};
  auto& known = known_.get().leaves;
  if (const auto found = known.find(key); found != known.end())
    found->second.insert(std::ranges::upper_bound(found->second, leaf), leaf);
  QUORATE_TRY(
      Query query,
      database_.query("INSERT INTO answer (leaf, person, policy_file, lists, stands_until,"
                      " reason_salt, listed, proof) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)"));
  return bind_answer(query, leaf, row).run();
}

Status Verdicts::renew(std::uint64_t leaf, const AnswerRow& row) {
  QUORATE_TRY(Query query, database_.query("UPDATE answer SET person = ?2, policy_file = ?3,"
                                           " lists = ?4, stands_until = ?5, reason_salt = ?6,"
                                           " listed = ?7, proof = ?8 WHERE leaf = ?1"));
  return bind_answer(query, leaf, row).run();
}

Status Verdicts::spend(std::uint64_t made_s, const ByteArray<32>& hiding) {
  // Both bugs are in the pool of nonces, and this table would hide them.
  if (QUORATE_PLANTED(nonce_kept_after_use) || QUORATE_PLANTED(nonces_on_disk)) return Done{};
  const Nonce key{as_time(made_s), hiding};
  auto& known = known_.get().is_spent;
  const auto found = known.find(key);
  if (found == known.end()) {
    QUORATE_TRY(Query insert, database_.query("INSERT INTO spent_nonce (made, hiding)"
                                              " VALUES (?1, ?2) ON CONFLICT DO NOTHING"));
    QUORATE_TRY(const std::uint64_t inserted,
                insert.bind(1, key.first).bind(2, hiding).run_and_count());
    if (inserted == 1) return Done{};
  } else if (!std::exchange(found->second, true)) {
    // Without ON CONFLICT: should the row be there after all, the commit fails.
    QUORATE_TRY(Query insert,
                database_.query("INSERT INTO spent_nonce (made, hiding) VALUES (?1, ?2)"));
    return insert.bind(1, key.first).bind(2, hiding).run();
  }
  return fail(Code::nonce_spent,
              "this commitment was spent before: was this machine resumed from a snapshot?");
}

Status Verdicts::note_pruned(std::int64_t leaf) {
  QUORATE_TRY(
      Query query,
      database_.query("INSERT INTO pruned (number, leaf) VALUES (1, ?1) ON CONFLICT (number)"
                      " DO UPDATE SET leaf = ?1 WHERE pruned.leaf < ?1"));
  return query.bind(1, leaf).run();
}

Result<std::size_t> Verdicts::prune_answers(std::uint64_t before_s, std::size_t most) {
  using Key = std::array<std::int64_t, 3>;
  QUORATE_TRY(Query due,
              database_.query("SELECT not_after, request, leaf FROM asked WHERE"
                              " not_after < ?1 ORDER BY not_after, request, leaf LIMIT ?2"));
  due.bind(1, as_time(before_s)).bind(2, as_time(most));
  const auto read = [](const Query& row) -> Result<Key> {
    return Key{row.integer(0), row.integer(1), row.integer(2)};
  };
  QUORATE_TRY(const std::vector<Key> keys, read_rows<Key>(due, read));
  if (keys.empty()) return std::size_t{0};
  known_.forget();
  const Key& last = keys.back();
  // Of an IN, PostgreSQL may make a join that reads the whole table.
  QUORATE_TRY(Query answers,
              database_.query(database_.dialect() == Dialect::sqlite
                                  ? "DELETE FROM answer WHERE leaf IN (SELECT leaf FROM asked WHERE"
                                    " (not_after, request, leaf) <= (?1, ?2, ?3)) RETURNING leaf"
                                  : "DELETE FROM answer WHERE leaf = ANY (ARRAY(SELECT leaf FROM"
                                    " asked WHERE (not_after, request, leaf) <= (?1, ?2, ?3)))"
                                    " RETURNING leaf"));
  answers.bind(1, last[0]).bind(2, last[1]).bind(3, last[2]);
  std::int64_t highest = -1;
  for (;;) {
    QUORATE_TRY(const bool has_row, answers.step());
    if (!has_row) break;
    highest = std::max(highest, answers.integer(0));
  }
  QUORATE_TRY(Query asked, database_.query("DELETE FROM asked WHERE (not_after, request, leaf) <="
                                           " (?1, ?2, ?3)"));
  QUORATE_CHECK(asked.bind(1, last[0]).bind(2, last[1]).bind(3, last[2]).run());
  if (highest >= 0) QUORATE_CHECK(note_pruned(highest));
  return keys.size();
}

Result<std::size_t> Verdicts::prune_nonces(std::uint64_t before_s, std::size_t most) {
  QUORATE_TRY(Query due, database_.query("SELECT made, hiding FROM spent_nonce WHERE made < ?1"
                                         " ORDER BY made, hiding LIMIT ?2"));
  due.bind(1, as_time(before_s)).bind(2, as_time(most));
  using Key = std::pair<std::int64_t, Bytes>;
  const auto read = [](const Query& row) -> Result<Key> {
    return Key(row.integer(0), row.blob(1));
  };
  QUORATE_TRY(const std::vector<Key> keys, read_rows<Key>(due, read));
  if (keys.empty()) return std::size_t{0};
  known_.forget();
  QUORATE_TRY(Query query,
              database_.query("DELETE FROM spent_nonce WHERE (made, hiding) <= (?1, ?2)"));
  QUORATE_CHECK(query.bind(1, keys.back().first).bind(2, keys.back().second).run());
  return keys.size();
}

// The migration has copied what is needed. No pair outlives the process that made it.
Result<bool> Verdicts::prune_old_tables(std::size_t most) {
  QUORATE_TRY(const bool has_spent, has_any_row(database_, "SELECT 1 FROM spent LIMIT 1"));
  if (has_spent) {
    QUORATE_CHECK(
        delete_by_number(database_,
                         "DELETE FROM spent WHERE hiding <= (SELECT hiding FROM (SELECT hiding"
                         " FROM spent ORDER BY hiding LIMIT ?1) AS slice"
                         " ORDER BY hiding DESC LIMIT 1)",
                         as_time(most)));
    return true;
  }
  QUORATE_TRY(const bool has_listed, has_any_row(database_, "SELECT 1 FROM listed LIMIT 1"));
  if (has_listed) {
    QUORATE_CHECK(
        delete_by_number(database_,
                         "DELETE FROM listed"
                         " WHERE (request_id, evidence) <= (SELECT request_id, evidence"
                         " FROM (SELECT request_id, evidence FROM listed"
                         " ORDER BY 1, 2 LIMIT ?1) AS slice ORDER BY 1 DESC, 2 DESC LIMIT 1)",
                         as_time(most)));
    return true;
  }
  QUORATE_TRY(Query due, database_.query("SELECT max(leaf) FROM (SELECT leaf FROM verdict ORDER BY"
                                         " leaf LIMIT ?1) AS oldest"));
  QUORATE_TRY(const bool has_row, due.bind(1, as_time(most / weight_of_old_verdict + 1)).step());
  if (!has_row || due.is_null(0)) return false;
  const std::int64_t highest = due.integer(0);
  due.reset();
  QUORATE_CHECK(delete_by_number(database_, "DELETE FROM verdict WHERE leaf <= ?1", highest));
  QUORATE_CHECK(note_pruned(highest));
  return true;
}

// Each table that grows has its part of every slice, so that none waits for another's backlog.
Result<bool> Verdicts::prune(std::uint64_t horizon_s, std::size_t most_rows) {
  const std::size_t most = std::max<std::size_t>(most_rows / 3, 1);
  const std::uint64_t before_s = horizon_s - std::min(horizon_s, kept_s);
  QUORATE_TRY(const std::size_t answers, prune_answers(before_s, most));
  QUORATE_TRY(const std::size_t nonces, prune_nonces(before_s, most));
  QUORATE_TRY(const std::size_t freed, serials_.prune(horizon_s, most));
  if (std::max({answers, nonces, freed}) == most) return true;
  return prune_old_tables(std::max(most_rows, 3 * most) - answers - nonces - freed);
}

Result<bool> Verdicts::is_unanswered(std::int64_t leaf) {
  if (const auto [from, to] = known_.get().unanswered; from <= leaf && leaf < to) return true;
  QUORATE_TRY(Query query,
              database_.query("SELECT min(leaf) FROM (SELECT min(leaf) AS leaf FROM answer"
                              " WHERE leaf >= ?1 UNION ALL SELECT min(leaf) FROM verdict"
                              " WHERE leaf >= ?1) AS each_table"));
  QUORATE_TRY(const bool has_row, query.bind(1, leaf).step());
  const std::int64_t next = has_row && !query.is_null(0) ? query.integer(0) : INT64_MAX;
  known_.get().unanswered = {leaf, next};
  return leaf < next;
}

Result<std::size_t> Verdicts::erase_of_leaf(std::uint64_t leaf) {
  const std::int64_t number = as_bits(leaf);
  if (database_.server() != nullptr) {
    QUORATE_TRY(const bool has_none, is_unanswered(number));
    if (has_none) return std::size_t{0};
  }
  known_.forget();
  QUORATE_TRY(Query old, database_.query("SELECT request_id FROM verdict WHERE leaf = ?1"));
  QUORATE_TRY(const bool was_old, old.bind(1, number).step());
  if (was_old) {
    QUORATE_TRY(Query unlist, database_.query("DELETE FROM listed WHERE request_id = ?1"));
    unlist.bind(1, old.view(0));
    old.reset();
    QUORATE_CHECK(unlist.run());
    QUORATE_CHECK(delete_by_number(database_, "DELETE FROM verdict WHERE leaf = ?1", number));
  }
  QUORATE_TRY(Query erase, database_.query("DELETE FROM answer WHERE leaf = ?1"));
  QUORATE_TRY(const std::uint64_t count, erase.bind(1, number).run_and_count());
  const auto erased = static_cast<std::size_t>(count);
  if (erased == 0) return std::size_t{was_old ? 1U : 0U};

  // A leaf that has gone to the archive is long over, and pruning takes its row of `asked`.
  QUORATE_TRY(Query stands, database_.query("SELECT data FROM leaf WHERE number = ?1"));
  QUORATE_TRY(const bool has_leaf, stands.bind(1, number).step());
  if (!has_leaf) return erased;
  const auto decoded = record::decode_leaf(stands.view(0));
  const auto* verdict = decoded ? std::get_if<record::Verdict>(&decoded->record.body) : nullptr;
  if (verdict == nullptr) return erased;
  QUORATE_TRY(Query asked, database_.query("DELETE FROM asked WHERE not_after = ?1 AND"
                                           " request = ?2 AND leaf = ?3"));
  asked.bind(1, as_time(verdict->not_after)).bind(2, short_id(verdict->request_id));
  QUORATE_CHECK(asked.bind(3, number).run());
  return erased;
}

Result<std::optional<std::uint64_t>> Verdicts::highest_leaf() {
  QUORATE_TRY(
      Query query,
      database_.query("SELECT max(leaf) FROM (SELECT max(leaf) AS leaf FROM answer UNION ALL"
                      " SELECT max(leaf) FROM verdict UNION ALL SELECT leaf FROM pruned)"
                      " AS each_table"));
  QUORATE_TRY(const bool has_row, query.step());
  if (!has_row || query.is_null(0)) return std::optional<std::uint64_t>();
  return std::optional<std::uint64_t>(static_cast<std::uint64_t>(query.integer(0)));
}

Status Verdicts::check_found(const Ahead& requests, const std::vector<std::uint64_t>& leaves) {
  QUORATE_CHECK(read_ahead(requests));
  for (std::size_t i = 0; i < leaves.size(); ++i) {
    const auto& [not_after, request_id] = requests.requests[i];
    QUORATE_TRY(const auto found, leaves_of(not_after, request_id));
    if (!std::binary_search(found.begin(), found.end(), leaves[i]))
      return answer_rewritten(leaves[i], "is not found by the request that stands there");
  }
  return Done{};
}

Status Verdicts::check_all(std::uint64_t size, const RecordOf& record_of) {
  QUORATE_CHECK(check_old_verdicts(database_, size, record_of));
  QUORATE_TRY(Pages answers, Pages::from(database_,
                                         "SELECT leaf FROM answer WHERE leaf >= ?1"
                                         " ORDER BY leaf LIMIT ?2",
                                         Pages::lowest));
  const std::int64_t at_once = database_.server() == nullptr ? 1 : Pages::most_rows;
  Ahead requests;
  std::vector<std::uint64_t> leaves;
  const auto check_gathered = [&] {
    // With a memory of its own, since the caller may have no turn that would end.
    Status checked = Verdicts(database_).check_found(requests, leaves);
    requests.requests.clear();
    leaves.clear();
    return checked;
  };
  for (;;) {
    QUORATE_TRY(const bool has_row, answers.step());
    if (!has_row) return check_gathered();
    const auto leaf = static_cast<std::uint64_t>(answers.row().integer(0));
    if (leaf >= size) return answer_rewritten(leaf, "names no leaf");
    QUORATE_TRY(const Bytes stands, record_of(leaf));
    const auto decoded = record::decode(stands);
    const auto* verdict = decoded ? std::get_if<record::Verdict>(&decoded->body) : nullptr;
    if (verdict == nullptr) return answer_rewritten(leaf, "is not the one that stands there");
    requests.requests.emplace_back(verdict->not_after, verdict->request_id);
    leaves.push_back(leaf);
    if (std::ssize(leaves) == at_once) QUORATE_CHECK(check_gathered());
  }
}

// The part of verdicts.h that reads the keys of a batch at once.

Status Verdicts::read_ahead(const Ahead& ahead) {
  if (database_.server() == nullptr) return Done{};
  Known known;
  Serials::Known serials;
  for (const auto& [not_after, request_id] : ahead.requests)
    known.leaves.try_emplace(Asked{as_time(not_after), short_id(request_id)});
  for (const auto& key : ahead.serials) serials.try_emplace(key);
  for (const auto& [made_s, hiding] : ahead.nonces)
    known.is_spent.try_emplace(Nonce{as_time(made_s), hiding}, false);
  if (known.leaves.empty() && serials.empty() && known.is_spent.empty()) return Done{};

  // Nothing is remembered of a reading that failed halfway.
  QUORATE_CHECK(database_.dialect() == Dialect::postgres ? read_at_once(known, serials)
                                                         : read_one_by_one(known, serials));
  known_.get().leaves.merge(known.leaves);
  known_.get().is_spent.merge(known.is_spent);
  serials_.known_.get().merge(serials);
  return Done{};
}

void Verdicts::forget_turn() {
  known_.forget();
  serials_.known_.forget();
}

Status Verdicts::read_at_once(Known& known, Serials::Known& serials) {
  const auto first = [](const auto& key) { return key.first; };
  const auto second = [](const auto& key) { return key.second; };
  QUORATE_TRY(Query query, database_.query(keys_of_batch));
  query.bind(1, array_of_keys(known.leaves, first)).bind(2, array_of_keys(known.leaves, second));
  query.bind(3, array_of_keys(serials, [](const auto& key) { return as_bits(key.second); }));
  query.bind(4, row_of_keys(serials, first));
  query.bind(5, array_of_keys(known.is_spent, first)).bind(6, row_of_keys(known.is_spent, second));

  const ByIndex leaves_at(known.leaves);
  const ByIndex taken_at(serials);
  const ByIndex spent_at(known.is_spent);
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) break;
    const std::int64_t table = query.integer(0);
    const std::int64_t index = query.integer(1);
    if (table == in_asked) {
      QUORATE_TRY(auto* const leaves, leaves_at.at(index));
      leaves->push_back(static_cast<std::uint64_t>(query.integer(2)));
    } else if (table == in_serial) {
      QUORATE_TRY(auto* const taken, taken_at.at(index));
      QUORATE_TRY(taken->for_ever_by, exactly<32>(query.view(3)));
    } else if (table == in_live) {
      QUORATE_TRY(auto* const taken, taken_at.at(index));
      taken->is_live = true;
    } else if (table == in_spent_nonce) {
      QUORATE_TRY(bool* const is_spent, spent_at.at(index));
      *is_spent = true;
    }
  }
  for (auto& [key, leaves] : known.leaves) std::sort(leaves.begin(), leaves.end());
  return Done{};
}

// A shared database in SQLite's dialect is the simulator's, where a statement costs no round trip.
Status Verdicts::read_one_by_one(Known& known, Serials::Known& serials) {
  for (auto& [key, leaves] : known.leaves) {
    QUORATE_TRY(leaves, query_leaves(key));
  }
  for (auto& [key, taken] : serials) {
    QUORATE_TRY(taken, serials_.look_up(key.first, key.second));
  }
  QUORATE_TRY(Query query,
              database_.query("SELECT 1 FROM spent_nonce WHERE made = ?1 AND hiding = ?2"));
  for (auto& [key, is_spent] : known.is_spent) {
    QUORATE_TRY(is_spent, query.bind(1, key.first).bind(2, key.second).step());
    query.reset();
  }
  return Done{};
}

}  // namespace quorate::store
