#include "node/store/releases.h"

#include "node/store/read_rows.h"
#include "node/store/texts.h"
#include "proto/layout/labelled.h"

namespace quorate::store {

Result<std::optional<ReleasedName>> Releases::find_name(const Id& root, const std::string& name) {
  QUORATE_TRY(
      Query query,
      database_.query("SELECT content, since FROM released WHERE root_id = ?1 AND name = ?2"));
  QUORATE_TRY(const bool has_row, query.bind(1, root).bind(2, name).step());
  if (!has_row) return std::nullopt;
  return ReleasedName{query.text(0), static_cast<std::uint64_t>(query.integer(1))};
}

Status Releases::put_name(const Id& root, const std::string& name, const ReleasedName& released) {
  QUORATE_TRY(
      Query query,
      database_.query(
          "INSERT INTO released VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO UPDATE SET content = ?3"));
  return query.bind(1, root)
      .bind(2, name)
      .bind(3, released.content)
      .bind(4, static_cast<std::int64_t>(released.since_s))
      .run();
}

Status Releases::merge_name(const Id& root, const std::string& name, const ReleasedName& released) {
  QUORATE_TRY(
      Query query,
      database_.query("INSERT INTO released VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO UPDATE SET"
                      " since = min(since, ?4), content = iif(content = ?3, ?3, 'in doubt')"));
  query.bind(1, root).bind(2, name).bind(3, released.content);
  return query.bind(4, static_cast<std::int64_t>(released.since_s)).run();
}

Result<std::vector<std::pair<std::string, ReleasedName>>> Releases::names(const Id& root) {
  using Row = std::pair<std::string, ReleasedName>;
  QUORATE_TRY(Query query, database_.query("SELECT name, content, since FROM released"
                                           " WHERE root_id = ?1 ORDER BY name"));
  return read_rows<Row>(query.bind(1, root), [](const Query& row) -> Result<Row> {
    return Row{row.text(0), {row.text(1), static_cast<std::uint64_t>(row.integer(2))}};
  });
}

Result<std::optional<KeptStatement>> Releases::find_statement(const Id& request) {
  QUORATE_TRY(
      Query query,
      database_.query(
          "SELECT statement, first FROM kept_statement WHERE request_id = ?1"
          " UNION ALL SELECT text, x'' FROM veiled WHERE veil = ?1 AND salt = zeroblob(16)"));
  QUORATE_TRY(const bool has_row, query.bind(1, request).step());
  if (has_row) return KeptStatement{query.blob(0), query.blob(1)};
  QUORATE_TRY(std::optional<Bytes> statement, Texts(database_).statement(request));
  if (!statement) return std::nullopt;
  return KeptStatement{*std::move(statement), {}};
}

Status Releases::put_statement(const Id& request, const KeptStatement& kept) {
  QUORATE_TRY(
      Query query,
      database_.query("INSERT INTO kept_statement VALUES (?1, ?2, ?3) ON CONFLICT DO NOTHING"));
  return query.bind(1, request).bind(2, kept.first).bind(3, kept.statement).run();
}

Result<bool> Releases::erase_statement(const Id& request) {
  QUORATE_TRY(Query query,
              database_.query("DELETE FROM kept_statement WHERE request_id = ?1 RETURNING 1"));
  return query.bind(1, request).step();
}

Result<Bytes> Releases::certificate(const Id& root) {
  QUORATE_TRY(Query query,
              database_.query("SELECT certificate FROM root_certificate WHERE root_id = ?1"));
  QUORATE_TRY(const bool has_row, query.bind(1, root).step());
  return has_row ? query.blob(0) : Bytes();
}

Status Releases::put_certificate(const Id& root, ByteView certificate) {
  QUORATE_TRY(Query query, database_.query("REPLACE INTO root_certificate VALUES (?1, ?2)"));
  return query.bind(1, root).bind(2, certificate).run();
}

// Among the certificates, under an id that no root has: so the tables stay as earlier releases know them.
Result<Bytes> Releases::chain(const Id& root) {
  return certificate(layout::hash("x509-chain", root));
}

Status Releases::put_chain(const Id& root, ByteView chain) {
  return put_certificate(layout::hash("x509-chain", root), chain);
}

}  // namespace quorate::store
