#include "node/store/erasable_texts.h"

#include <algorithm>
#include <limits>
#include <set>

#include "proto/ledger/salted_hash.h"

namespace quorate::store {
namespace {

constexpr ByteArray<16> without_salt{};
constexpr std::uint64_t beyond_all_leaves = std::numeric_limits<std::int64_t>::max();

template <typename AnyText>
ledger::PackedTexts stored_form(std::span<const AnyText> texts) {
  std::size_t size = 0;
  for (const AnyText& text : texts)
    size += text.salt.size() + sizeof(std::uint32_t) + text.text.size();
  ledger::PackedTexts packed;
  packed.reserve(size);
  for (const AnyText& text : texts) packed.add({text.salt, text.text});
  return packed;
}

Unexpected<Error> damaged_texts() {
  return fail(
      Code::io,
      "the stored texts of a ledger record are damaged in the node's database; `quorate-node "
      "ledger erase` drops old texts, damaged ones too; never restore a backup");
}

Result<std::optional<Bytes>> statement_among(ByteView stored) {
  QUORATE_TRY(std::vector<Text> texts, decode_texts(stored));
  const auto statement = std::ranges::find(texts, without_salt, &Text::salt);
  if (statement == texts.end()) return std::optional<Bytes>();
  return std::optional<Bytes>(std::move(statement->text));
}

// Returns the first statement in the query's rows. Column 0 must be packed texts or NULL.
Result<std::optional<Bytes>> first_statement_in_rows(sql::Query& query) {
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return std::optional<Bytes>();
    if (query.is_null(0)) continue;
    QUORATE_TRY(std::optional<Bytes> statement, statement_among(query.view(0)));
    if (statement) return statement;
  }
}

Result<ErasableText> read_without_text(const sql::Query& row) {
  ErasableText text{};
  QUORATE_CHECK(row.read(text.salted_hash, text.salt));
  return text;
}

// Deletes the texts of the leaves [from, to) with one SQL statement, and returns their number.
Result<std::uint64_t> erase_texts_at_once(sql::Database& database, std::uint64_t from,
                                          std::uint64_t to) {
  QUORATE_TRY(
      sql::Query query,
      database.select("DELETE FROM text WHERE leaf >= ?1 AND leaf < ?2 RETURNING texts", from, to));
  std::uint64_t erased = 0;
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return erased;
    // Damage must not prevent erasure. A row that can't be decoded counts as one text.
    const auto texts = decode_texts(query.view(0));
    erased += texts ? texts->size() : 1;
  }
}

Result<std::uint64_t> first_run_of_found(sql::Database& database) {
  return database.value_or(beyond_all_leaves, "SELECT min(run) FROM found");
}

Result<std::uint64_t> first_run_of_texts(sql::Database& database) {
  QUORATE_TRY(const std::uint64_t leaf,
              database.value_or(beyond_all_leaves, "SELECT min(leaf) FROM text"));
  return leaf / Texts::leaves_of_run;
}

}  // namespace

Bytes encode_texts(std::span<const Text> texts) { return stored_form(texts).bytes(); }

Result<std::vector<Text>> decode_texts(ByteView stored) {
  std::vector<Text> texts;
  while (const auto entry = ledger::PackedTexts::take_first(stored))
    texts.push_back({entry->salt, {entry->text.begin(), entry->text.end()}});
  if (stored.empty()) return texts;
  return damaged_texts();
}

Status add_stored_texts(ByteView stored, ledger::PackedTexts& texts) {
  if (texts.add_encoded(stored)) return Done{};
  return damaged_texts();
}

std::int64_t short_id(const Hash& request_id) {
  std::uint64_t id = 0;
  for (std::size_t i = 0; i < sizeof(id); ++i) id = id << 8 | request_id[i];
  return static_cast<std::int64_t>(id);
}

Status Texts::keep(std::uint64_t leaf, std::span<const ErasableText> texts) {
  if (texts.empty()) return Done{};
  const auto statement = std::ranges::find(texts, without_salt, &ErasableText::salt);
  const ByteView request_id =
      statement == texts.end() ? ByteView() : ByteView(statement->salted_hash);
  const ledger::PackedTexts stored = stored_form(texts);
  QUORATE_TRY(sql::Query query,
              database_.query("INSERT INTO text (leaf, request_id, texts) VALUES (?1, ?2, ?3)"));
  return query.bind(1, leaf).bind_view(2, request_id).bind_view(3, stored.bytes()).run();
}

Result<Texts::Range> Texts::range(std::uint64_t from) {
  QUORATE_TRY(Pages rows, Pages::from(database_,
                                      "SELECT leaf, texts FROM text WHERE leaf >= ?1"
                                      " ORDER BY leaf LIMIT ?2",
                                      static_cast<std::int64_t>(from)));
  return Range(std::move(rows));
}

Result<ByteView> Texts::Range::of(std::uint64_t leaf) {
  while (!at_ || *at_ < leaf) {
    QUORATE_TRY(const bool has_row, rows_.step());
    at_ = has_row ? rows_.row().number(0) : beyond_all_leaves;
  }
  return *at_ == leaf ? rows_.row().view(1) : ByteView();
}

Result<std::uint64_t> Texts::erase(std::uint64_t from, std::uint64_t to) {
  if (database_.server() == nullptr) return erase_texts_at_once(database_, from, to);
  // A server returns all deleted rows at once, so the range is split to bound memory use.
  std::uint64_t erased = 0;
  while (from < to) {
    const std::uint64_t end = from + std::min<std::uint64_t>(to - from, Pages::max_row_count);
    QUORATE_TRY(const std::uint64_t erased_in_page, erase_texts_at_once(database_, from, end));
    erased += erased_in_page;
    from = end;
  }
  return erased;
}

Status Texts::keep_shared(Shared kind, std::span<const ErasableText> texts, std::uint64_t from) {
  QUORATE_TRY(
      const std::vector<ErasableText> before,
      database_.all(read_without_text,
                    "SELECT hash, salt FROM shared_text WHERE until IS NULL ORDER BY number"));
  std::set<Hash> to_add;
  for (const ErasableText& text : texts) to_add.insert(text.salted_hash);
  for (const ErasableText& text : before) {
    const Shared its_kind = text.salt == without_salt ? Shared::profiles : Shared::people;
    if (to_add.erase(text.salted_hash) > 0 || its_kind != kind) continue;
    QUORATE_CHECK(
        database_.run("UPDATE shared_text SET until = ?2 WHERE hash = ?1", text.salted_hash, from));
  }
  for (const ErasableText& text : texts) {
    if (to_add.contains(text.salted_hash)) QUORATE_CHECK(add_shared(text, from));
  }
  return Done{};
}

Status Texts::add_shared(const ErasableText& text, std::uint64_t from) {
  QUORATE_TRY(sql::Query put,
              database_.query("INSERT INTO shared_text (number, hash, since, salt, text)"
                              " VALUES ((SELECT coalesce(max(number), 0) + 1"
                              " FROM shared_text), ?1, ?2, ?3, ?4) ON CONFLICT (hash)"
                              " DO UPDATE SET until = NULL"));
  put.bind(1, text.salted_hash).bind(2, from > 0 ? from - 1 : 0);
  return put.bind(3, text.salt).bind_view(4, text.text).run();
}

Result<std::optional<Texts::NewestPeople>> Texts::newest_people() {
  return database_.first(
      sql::row_of<NewestPeople, std::uint64_t, Bytes>,
      "SELECT total, text FROM (SELECT count(*) AS total, max(number) AS newest FROM shared_text"
      " WHERE until IS NULL AND salt <> ?1) AS in_force JOIN shared_text ON number = newest",
      without_salt);
}

Result<std::vector<ErasableText>> Texts::people_in_force() {
  return database_.all(sql::row_of<ErasableText, Hash, ByteArray<16>, Bytes>,
                       "SELECT hash, salt, text FROM shared_text WHERE until IS NULL AND salt <> ?1"
                       " ORDER BY number",
                       without_salt);
}

Result<std::vector<ErasableText>> Texts::replaced_people(std::uint64_t max_bytes) {
  return database_.all(
      sql::row_of<ErasableText, Hash, ByteArray<16>, Bytes>,
      "SELECT hash, salt, text FROM shared_text WHERE number IN (SELECT number FROM (SELECT number,"
      " sum(length(text)) OVER (ORDER BY until DESC, number) AS total FROM shared_text"
      " WHERE until IS NOT NULL AND salt <> ?1) AS newest WHERE total <= ?2) ORDER BY number",
      without_salt, max_bytes);
}

Result<std::optional<Text>> Texts::find(const Hash& salted_hash) {
  return database_.first(sql::row_of<Text, ByteArray<16>, Bytes>,
                         "SELECT salt, text FROM shared_text WHERE hash = ?1 UNION ALL SELECT "
                         "salt, text FROM veiled WHERE veil = ?1",
                         salted_hash);
}

Result<std::vector<Texts::InForce>> Texts::shared() {
  return database_.all(sql::row_of<InForce, Hash, std::uint64_t, std::optional<std::uint64_t>>,
                       "SELECT hash, since, until FROM shared_text ORDER BY number");
}

Status Texts::erase_shared(const Hash& hash) {
  return database_.run("DELETE FROM shared_text WHERE hash = ?1", hash);
}

Result<std::optional<Bytes>> Texts::statement(const Hash& request_id) {
  QUORATE_TRY(const std::uint64_t covered, mark(Mark::found));
  QUORATE_TRY(const std::uint64_t first_run, first_run_of_found(database_));
  if (const std::uint64_t runs = covered / leaves_of_run; runs > first_run) {
    // The index key begins with the run, so the query probes each run in turn, newest first.
    QUORATE_TRY(
        sql::Query indexed,
        database_.select(
            "WITH RECURSIVE runs (n) AS (SELECT CAST(?1 AS bigint) UNION ALL SELECT n - 1 FROM "
            "runs WHERE n > ?2) SELECT (SELECT texts FROM found CROSS JOIN text WHERE run = n AND "
            "id = ?3 AND text.leaf = found.leaf AND request_id = ?4 LIMIT 1) FROM runs",
            runs - 1, first_run, short_id(request_id), request_id));
    QUORATE_TRY(auto statement, first_statement_in_rows(indexed));
    if (statement) return statement;
  }
  QUORATE_TRY(sql::Query newer, database_.query("SELECT texts FROM text WHERE leaf >= ?1 AND"
                                                " request_id = ?2 ORDER BY leaf DESC LIMIT 1"));
  return first_statement_in_rows(newer.bind(1, covered).bind(2, request_id));
}

Result<std::vector<Texts::Found>> Texts::statements_in(std::uint64_t from, std::uint64_t to) {
  const auto read = +[](const sql::Query& row) -> Result<Found> {
    QUORATE_TRY(const Hash request_id, sql::exactly<32>(row.view(0)));
    return Found{short_id(request_id), row.number(1)};
  };
  return database_.all(read,
                       "SELECT request_id, leaf FROM text WHERE leaf >= ?1 AND leaf < ?2 AND "
                       "length(request_id) = 32 ORDER BY leaf",
                       from, to);
}

Status Texts::put_found(std::span<const Found> rows) {
  for (const Found& row : rows) {
    QUORATE_CHECK(database_.run(
        "INSERT INTO found (run, id, leaf) VALUES (?1, ?2, ?3) ON CONFLICT DO NOTHING",
        row.leaf / leaves_of_run, row.id, row.leaf));
  }
  return Done{};
}

Result<bool> Texts::has_idle_found() {
  QUORATE_TRY(const std::uint64_t first, first_run_of_found(database_));
  if (first == beyond_all_leaves) return false;
  QUORATE_TRY(const std::uint64_t first_needed, first_run_of_texts(database_));
  return first < first_needed;
}

Status Texts::drop_idle_found(std::uint64_t max_rows) {
  QUORATE_TRY(const std::uint64_t first_needed, first_run_of_texts(database_));
  using Key = std::array<std::int64_t, 3>;
  const auto read_key = sql::row_of<Key, std::int64_t, std::int64_t, std::int64_t>;
  // The last key to delete is selected separately. If this query were a subquery of the DELETE,
  // SQLite would scan the whole run.
  QUORATE_TRY(
      const std::optional<Key> last,
      database_.first(
          read_key,
          "SELECT run, id, leaf FROM (SELECT run, id, leaf FROM found WHERE run < ?1 ORDER BY run, "
          "id, leaf LIMIT ?2) AS slice ORDER BY run DESC, id DESC, leaf DESC LIMIT 1",
          first_needed, max_rows));
  if (!last) return Done{};
  return database_.run("DELETE FROM found WHERE (run, id, leaf) <= (?1, ?2, ?3)", last->at(0),
                       last->at(1), last->at(2));
}

Result<std::uint64_t> Texts::mark(Mark mark) {
  return database_.value_or(mark == Mark::old_texts ? beyond_all_leaves : std::uint64_t{0},
                            "SELECT leaf FROM text_mark WHERE mark = ?1", mark);
}

Status Texts::set_mark(Mark mark, std::uint64_t leaf) {
  return database_.run(
      "INSERT INTO text_mark (mark, leaf) VALUES (?1, ?2) ON CONFLICT (mark) DO UPDATE SET leaf = "
      "?2",
      mark, leaf);
}

Result<bool> Texts::erase_old_text(const Hash& salted_hash) {
  QUORATE_TRY(const std::uint64_t erased,
              database_.run_and_count("DELETE FROM veiled WHERE veil = ?1", salted_hash));
  return erased > 0;
}

Result<bool> Texts::has_old_text() { return database_.has_row("SELECT 1 FROM veiled LIMIT 1"); }

Status Texts::erase_any_old_text(std::uint64_t max_rows) {
  return database_.run(
      "DELETE FROM veiled WHERE veil <= (SELECT veil FROM (SELECT veil FROM veiled ORDER BY veil "
      "LIMIT ?1) AS slice ORDER BY veil DESC LIMIT 1)",
      max_rows);
}

Status Texts::begin_at(std::uint64_t ledger_size) { return set_mark(Mark::old_texts, ledger_size); }

Status Texts::put_old_text(const Hash& salted_hash, const Text& text) {
  QUORATE_TRY(sql::Query query,
              database_.query("INSERT INTO veiled (veil, salt, text) VALUES (?1, ?2,"
                              " ?3) ON CONFLICT (veil) DO NOTHING"));
  return query.bind(1, salted_hash).bind(2, text.salt).bind_view(3, text.text).run();
}

Status Texts::write_back() {
  QUORATE_TRY(const std::uint64_t segment,
              database_.value_or(beyond_all_leaves, "SELECT min(number) FROM segment"));
  if (segment != beyond_all_leaves) return fail(Code::usage, archive_downgrade_error);
  QUORATE_TRY(sql::Query rows, database_.query("SELECT request_id, texts FROM text"));
  for (;;) {
    QUORATE_TRY(const bool has_row, rows.step());
    if (!has_row) break;
    QUORATE_TRY(const std::vector<Text> texts, decode_texts(rows.view(1)));
    for (const Text& text : texts) {
      QUORATE_TRY(const Hash salted_hash,
                  text.salt == without_salt
                      ? sql::exactly<32>(rows.blob(0))
                      : Result<Hash>(ledger::salted_hash(text.salt, text.text)));
      QUORATE_CHECK(put_old_text(salted_hash, text));
    }
  }
  QUORATE_CHECK(
      database_.run("INSERT INTO veiled (veil, salt, text) SELECT hash, salt, text"
                    " FROM shared_text WHERE true ON CONFLICT (veil) DO NOTHING"));
  for (const char* sql : {"DELETE FROM text", "DELETE FROM shared_text", "DELETE FROM found",
                          "DELETE FROM text_mark"}) {
    QUORATE_CHECK(database_.run(sql));
  }
  return Done{};
}

}  // namespace quorate::store
