#include "node/store/releases.h"

#include "node/store/erasable_texts.h"
#include "node/store/pages.h"
#include "proto/encoding/labelled.h"

namespace quorate::store {

Result<std::optional<ReleasedName>> Releases::find_name(const Id& root, const std::string& name) {
  return database_.first(sql::row_of<ReleasedName, std::string, std::uint64_t>,
                         "SELECT content, since FROM released WHERE root_id = ?1 AND name = ?2",
                         root, name);
}

Status Releases::put_name(const Id& root, const std::string& name, const ReleasedName& released) {
  return database_.run(
      "INSERT INTO released (root_id, name, content, since) VALUES (?1, ?2, ?3, ?4) ON CONFLICT "
      "(root_id, name) DO UPDATE SET content = ?3",
      root, name, released.content, released.since_s);
}

Status Releases::merge_name(const Id& root, const std::string& name, const ReleasedName& released) {
  return database_.run(
      "INSERT INTO released (root_id, name, content, since) VALUES (?1, ?2, ?3, ?4) ON CONFLICT "
      "(root_id, name) DO UPDATE SET since = CASE WHEN released.since < ?4 THEN released.since "
      "ELSE ?4 END, content = CASE WHEN released.content = ?3 THEN released.content ELSE 'in "
      "doubt' END",
      root, name, released.content, released.since_s);
}

Result<std::vector<std::pair<std::string, ReleasedName>>> Releases::names(const Id& root) {
  QUORATE_TRY(sql::Query query,
              database_.query("SELECT name, content, since FROM released"
                              " WHERE root_id = ?1 AND name >= ?2 ORDER BY name LIMIT ?3"));
  query.bind(1, root).bind(3, Pages::max_row_count);
  std::vector<std::pair<std::string, ReleasedName>> all;
  // The query's lower bound is inclusive, so each later page repeats one name, which is skipped.
  for (std::string last;; last = all.back().first) {
    query.bind(2, last);
    std::int64_t rows = 0;
    for (;; ++rows) {
      QUORATE_TRY(const bool has_row, query.step());
      if (!has_row) break;
      if (rows == 0 && !all.empty() && query.text(0) == last) continue;
      all.emplace_back(query.text(0), ReleasedName{query.text(1), query.number(2)});
    }
    if (rows < Pages::max_row_count) return all;
    query.reset();
  }
}

Result<std::optional<StoredStatement>> Releases::find_statement(const Id& request) {
  QUORATE_TRY(
      auto stored,
      database_.first(sql::row_of<StoredStatement, Bytes, Bytes>,
                      "SELECT statement, first FROM kept_statement WHERE request_id = ?1 UNION ALL "
                      "SELECT text, NULL FROM veiled WHERE veil = ?1 AND salt = ?2",
                      request, ByteArray<16>{}));
  if (stored) return stored;
  QUORATE_TRY(std::optional<Bytes> statement, Texts(database_).statement(request));
  if (!statement) return std::nullopt;
  return StoredStatement{*std::move(statement), {}};
}

Status Releases::put_statement(const Id& request, const StoredStatement& stored) {
  return database_.run(
      "INSERT INTO kept_statement (request_id, first, statement) VALUES (?1, ?2, ?3) ON CONFLICT "
      "DO NOTHING",
      request, stored.first, stored.statement);
}

Result<bool> Releases::erase_statement(const Id& request) {
  QUORATE_TRY(const std::uint64_t erased,
              database_.run_and_count("DELETE FROM kept_statement WHERE request_id = ?1", request));
  return erased > 0;
}

Result<Bytes> Releases::certificate(const Id& root) {
  return database_.value_or(Bytes(), "SELECT certificate FROM root_certificate WHERE root_id = ?1",
                            root);
}

Status Releases::put_certificate(const Id& root, ByteView certificate) {
  return database_.run(
      "INSERT INTO root_certificate (root_id, certificate) VALUES (?1, ?2) ON CONFLICT (root_id) "
      "DO UPDATE SET certificate = ?2",
      root, certificate);
}

// A chain is stored in `root_certificate`, under a derived id that no root has. This keeps the
// schema compatible with earlier releases.
Result<Bytes> Releases::chain(const Id& root) {
  return certificate(encoding::hash("x509-chain", root));
}

Status Releases::put_chain(const Id& root, ByteView chain) {
  return put_certificate(encoding::hash("x509-chain", root), chain);
}

}  // namespace quorate::store
