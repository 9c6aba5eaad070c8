#include "node/revocation/rows.h"

#include "node/revocation/held_trust.h"
#include "node/store/exactly.h"
#include "node/store/tables.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"

namespace quorate::node::trust {

using store::Query;

namespace {

// Numbers and times of canonical JSON are below 2^53.
std::int64_t integer(std::uint64_t value) { return static_cast<std::int64_t>(value); }
std::uint64_t natural(std::int64_t value) { return static_cast<std::uint64_t>(value); }

Bytes encode(const std::vector<Bytes>& signatures) {
  layout::Writer writer;
  writer.count(signatures.size());
  for (const Bytes& signature : signatures) writer.blob(signature);
  return std::move(writer).bytes();
}

Result<std::vector<Bytes>> decode(ByteView bytes) {
  layout::Reader reader(bytes);
  QUORATE_TRY(const std::uint16_t count, reader.count(signature_count_limit, "signatures"));
  std::vector<Bytes> out;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView signature, reader.blob(signature_size_limit, "signature"));
    out.emplace_back(signature.begin(), signature.end());
  }
  QUORATE_CHECK(reader.finish("the signatures"));
  return out;
}

Result<std::optional<BundleRow>> read_bundle(Query& query) {
  QUORATE_TRY(const bool has_row, query.step());
  if (!has_row) return std::optional<BundleRow>();
  BundleRow row;
  row.version = natural(query.integer(0));
  QUORATE_TRY(row.hash, store::exactly<32>(query.blob(1)));
  row.expires = natural(query.integer(2));
  row.list = query.text(3);
  QUORATE_TRY(row.list_root, store::exactly<32>(query.blob(4)));
  row.payload = query.blob(5);
  QUORATE_TRY(row.signatures, decode(query.blob(6)));
  return std::optional<BundleRow>(std::move(row));
}

}  // namespace

Status Rows::create_tables() { return store::add_tables_of_trust(database_); }

Status Rows::run(const char* sql, std::uint64_t number) {
  QUORATE_TRY(Query query, database_.query(sql));
  return query.bind(1, integer(number)).run();
}

Result<std::optional<Hash>> Rows::one_hash(Query& query) {
  QUORATE_TRY(const bool has_row, query.step());
  if (!has_row) return std::optional<Hash>();
  QUORATE_TRY(const Hash hash, store::exactly<32>(query.blob(0)));
  return std::optional<Hash>(hash);
}

Result<std::vector<std::uint64_t>> Rows::bundle_versions() {
  QUORATE_TRY(Query query, database_.query("SELECT version FROM holding_bundle ORDER BY version"));
  std::vector<std::uint64_t> out;
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return out;
    out.push_back(natural(query.integer(0)));
  }
}

Result<std::optional<BundleRow>> Rows::newest_bundle() {
  QUORATE_TRY(Query query,
              database_.query("SELECT version, hash, expires, list, list_root, payload, signatures"
                              " FROM holding_bundle ORDER BY version DESC LIMIT 1"));
  return read_bundle(query);
}

Result<std::optional<BundleRow>> Rows::bundle(std::uint64_t version) {
  QUORATE_TRY(Query query,
              database_.query("SELECT version, hash, expires, list, list_root, payload, signatures"
                              " FROM holding_bundle WHERE version = ?1"));
  query.bind(1, integer(version));
  return read_bundle(query);
}

Status Rows::put_bundle(const BundleRow& row) {
  QUORATE_TRY(Query query,
              database_.query("INSERT INTO holding_bundle (version, hash, expires, list,"
                              " list_root, payload, signatures)"
                              " VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)"));
  return query.bind(1, integer(row.version))
      .bind(2, row.hash)
      .bind(3, integer(row.expires))
      .bind(4, row.list)
      .bind(5, row.list_root)
      .bind(6, row.payload)
      .bind(7, encode(row.signatures))
      .run();
}

Status Rows::drop_bundles_from(std::uint64_t version) {
  return run("DELETE FROM holding_bundle WHERE version >= ?1", version);
}

Result<std::optional<Hash>> Rows::approved_bundle(std::uint64_t version) {
  QUORATE_TRY(Query query,
              database_.query("SELECT hash FROM holding_bundle_approved WHERE version = ?1"));
  query.bind(1, integer(version));
  return one_hash(query);
}

Status Rows::put_approved_bundle(std::uint64_t version, const Hash& hash) {
  QUORATE_TRY(Query query, database_.query("INSERT INTO holding_bundle_approved (version, hash)"
                                           " VALUES (?1, ?2) ON CONFLICT (version) DO NOTHING"));
  return query.bind(1, integer(version)).bind(2, hash).run();
}

Status Rows::drop_approved_bundle(std::uint64_t version) {
  return run("DELETE FROM holding_bundle_approved WHERE version = ?1", version);
}

Status Rows::drop_approved_bundles_from(std::uint64_t version) {
  return run("DELETE FROM holding_bundle_approved WHERE version >= ?1", version);
}

Result<std::optional<std::uint64_t>> Rows::split() {
  QUORATE_TRY(Query query, database_.query("SELECT version FROM holding_bundle_split"
                                           " ORDER BY version LIMIT 1"));
  QUORATE_TRY(const bool has_row, query.step());
  return has_row ? std::optional<std::uint64_t>(natural(query.integer(0))) : std::nullopt;
}

Status Rows::put_split(const BundleRow& other) {
  QUORATE_TRY(Query query,
              database_.query("INSERT INTO holding_bundle_split (version, hash, payload,"
                              " signatures) VALUES (?1, ?2, ?3, ?4)"
                              " ON CONFLICT (version) DO NOTHING"));
  return query.bind(1, integer(other.version))
      .bind(2, other.hash)
      .bind(3, other.payload)
      .bind(4, encode(other.signatures))
      .run();
}

Result<std::optional<BundleRow>> Rows::split_bundle(std::uint64_t version) {
  QUORATE_TRY(Query query, database_.query("SELECT payload, signatures FROM holding_bundle_split"
                                           " WHERE version = ?1"));
  QUORATE_TRY(const bool has_row, query.bind(1, integer(version)).step());
  if (!has_row) return std::optional<BundleRow>();
  BundleRow row;
  row.version = version;
  row.payload = query.blob(0);
  QUORATE_TRY(row.signatures, decode(query.blob(1)));
  return std::optional<BundleRow>(std::move(row));
}

Status Rows::drop_splits_from(std::uint64_t version) {
  return run("DELETE FROM holding_bundle_split WHERE version >= ?1", version);
}

Result<std::optional<Hash>> Rows::trusted_bundle() {
  QUORATE_TRY(Query query, database_.query("SELECT hash FROM holding_bundle_trusted"));
  return one_hash(query);
}

Status Rows::put_trusted_bundle(const Hash& hash) {
  QUORATE_TRY(Query query,
              database_.query("INSERT INTO holding_bundle_trusted (one, hash) VALUES (1, ?1)"
                              " ON CONFLICT (one) DO UPDATE SET hash = ?1"));
  return query.bind(1, hash).run();
}

}  // namespace quorate::node::trust
