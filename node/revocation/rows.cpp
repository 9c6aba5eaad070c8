#include "node/revocation/rows.h"

#include "node/revocation/held_trust.h"
#include "node/store/exactly.h"
#include "node/store/read_rows.h"
#include "node/store/tables.h"
#include "proto/encoding/layout.h"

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

// The part of rows.h that is about revocation lists and batches.

using store::exactly;
using store::Query;

namespace {

// Numbers and times of canonical JSON are below 2^53.
std::int64_t column(std::uint64_t value) { return static_cast<std::int64_t>(value); }
std::uint64_t number_at(const Query& row, int index) {
  return static_cast<std::uint64_t>(row.integer(index));
}

Result<std::vector<ListRow>> read_list_rows(Query& query, const RootId& root_id) {
  return store::read_rows<ListRow>(
      query.bind(1, root_id), [&](const Query& row) -> Result<ListRow> {
        QUORATE_TRY(const Hash document, exactly<32>(row.blob(1)));
        return ListRow{root_id,           number_at(row, 0), document,    row.text(2),
                       number_at(row, 3), number_at(row, 4), row.blob(5), row.blob(6)};
      });
}

Status write_list_row(Query& query, const ListRow& row) {
  query.bind(1, row.root_id).bind(2, column(row.number)).bind(3, row.document).bind(4, row.list);
  query.bind(5, column(row.issued)).bind(6, column(row.next_update));
  return query.bind(7, row.payload).bind(8, row.signature).run();
}

// The statement that writes these rows over the kept ones of the same documents.
std::string kept_list_from(const std::string& rows) {
  return "INSERT INTO holding_list_kept (root_id, number, document, list, issued, next_update,"
         " payload, signature) " +
         rows +
         " ON CONFLICT (root_id, document)"
         " DO UPDATE SET number = excluded.number, list = excluded.list,"
         " issued = excluded.issued, next_update = excluded.next_update,"
         " payload = excluded.payload, signature = excluded.signature";
}

Result<std::vector<Hash>> read_hashes(Query& query) {
  return store::read_rows<Hash>(query, [](const Query& row) { return exactly<32>(row.blob(0)); });
}

}  // namespace

Status Rows::run(const char* sql, const ByteArray<32>& id) {
  QUORATE_TRY(Query query, database_.query(sql));
  return query.bind(1, id).run();
}

Result<std::vector<RootId>> Rows::list_roots() {
  QUORATE_TRY(Query query, database_.query("SELECT root_id FROM holding_list UNION"
                                           " SELECT root_id FROM holding_list_kept UNION"
                                           " SELECT root_id FROM holding_entry ORDER BY root_id"));
  return read_hashes(query);
}

Result<std::vector<ListRow>> Rows::lists(const RootId& root_id) {
  QUORATE_TRY(Query query,
              database_.query("SELECT number, document, list, issued, next_update, payload,"
                              " signature FROM holding_list WHERE root_id = ?1"
                              " ORDER BY number, document"));
  return read_list_rows(query, root_id);
}

Result<std::vector<ListRow>> Rows::kept_lists(const RootId& root_id) {
  QUORATE_TRY(Query query,
              database_.query("SELECT number, document, list, issued, next_update, payload,"
                              " signature FROM holding_list_kept WHERE root_id = ?1"
                              " ORDER BY document"));
  return read_list_rows(query, root_id);
}

Result<ListRow> Rows::list(const RootId& root_id, const Hash& document) {
  QUORATE_TRY(
      Query query,
      database_.query("SELECT number, document, list, issued, next_update, payload, signature"
                      " FROM holding_list WHERE root_id = ?1 AND document = ?2 UNION ALL"
                      " SELECT number, document, list, issued, next_update, payload, signature"
                      " FROM holding_list_kept WHERE root_id = ?1 AND document = ?2"));
  QUORATE_TRY(std::vector<ListRow> rows, read_list_rows(query.bind(2, document), root_id));
  if (rows.empty()) return fail(Code::io, "a revocation list vanished while it was read");
  return std::move(rows.front());
}

Status Rows::put_list(const ListRow& row, const std::vector<RevocationEntry>& entries) {
  QUORATE_TRY(Query query,
              database_.query(
                  "INSERT INTO holding_list (root_id, number, document, list, issued, next_update,"
                  " payload, signature) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)"));
  QUORATE_CHECK(write_list_row(query, row));
  return put_entries(row.root_id, entries, row.number);
}

Status Rows::put_kept_list(const ListRow& row) {
  static const std::string sql = kept_list_from("VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)");
  QUORATE_TRY(Query query, database_.query(sql.c_str()));
  return write_list_row(query, row);
}

Status Rows::keep_older_lists(const RootId& root_id, std::uint64_t number) {
  static const std::string keep = kept_list_from(
      "SELECT root_id, number, document, list, issued, next_update, payload, signature"
      " FROM holding_list WHERE root_id = ?1 AND number < ?2");
  for (const char* sql :
       {keep.c_str(), "DELETE FROM holding_list WHERE root_id = ?1 AND number < ?2",
        "DELETE FROM holding_entry WHERE root_id = ?1 AND listed BETWEEN 1 AND ?2 - 1"}) {
    QUORATE_TRY(Query query, database_.query(sql));
    QUORATE_CHECK(query.bind(1, root_id).bind(2, column(number)).run());
  }
  return Done{};
}

Status Rows::drop_kept_list(const RootId& root_id, const Hash& document) {
  QUORATE_TRY(Query query, database_.query("DELETE FROM holding_list_kept WHERE root_id = ?1 AND"
                                           " document = ?2"));
  return query.bind(1, root_id).bind(2, document).run();
}

Status Rows::drop_lists(const RootId& root_id) {
  QUORATE_CHECK(run("DELETE FROM holding_list WHERE root_id = ?1", root_id));
  QUORATE_CHECK(run("DELETE FROM holding_list_kept WHERE root_id = ?1", root_id));
  QUORATE_CHECK(run("DELETE FROM holding_entry WHERE root_id = ?1", root_id));
  return run("DELETE FROM holding_list_name WHERE root_id = ?1", root_id);
}

Result<std::optional<std::string>> Rows::list_name(const RootId& root_id) {
  QUORATE_TRY(Query query,
              database_.query("SELECT list FROM holding_list_name WHERE root_id = ?1"));
  QUORATE_TRY(const bool has_row, query.bind(1, root_id).step());
  return has_row ? std::optional<std::string>(query.text(0)) : std::nullopt;
}

Status Rows::put_list_name(const RootId& root_id, const std::string& list) {
  QUORATE_TRY(Query query,
              database_.query("INSERT INTO holding_list_name (root_id, list) VALUES (?1, ?2)"
                              " ON CONFLICT (root_id) DO UPDATE SET list = ?2"));
  return query.bind(1, root_id).bind(2, list).run();
}

Result<std::uint64_t> Rows::freed_up_to(const RootId& root_id) {
  QUORATE_TRY(Query query,
              database_.query("SELECT number FROM holding_list_freed WHERE root_id = ?1"));
  QUORATE_TRY(const bool has_row, query.bind(1, root_id).step());
  return has_row ? number_at(query, 0) : 0;
}

Status Rows::put_freed_up_to(const RootId& root_id, std::uint64_t number) {
  QUORATE_TRY(Query query,
              database_.query("INSERT INTO holding_list_freed (root_id, number) VALUES (?1, ?2)"
                              " ON CONFLICT (root_id) DO UPDATE SET number = ?2"));
  return query.bind(1, root_id).bind(2, column(number)).run();
}

Result<std::vector<EntryRow>> Rows::entries(const RootId& root_id) {
  QUORATE_TRY(Query query, database_.query("SELECT type, value, until, listed FROM holding_entry"
                                           " WHERE root_id = ?1 ORDER BY type, value"));
  return store::read_rows<EntryRow>(
      query.bind(1, root_id), [](const Query& row) -> Result<EntryRow> {
        return EntryRow{
            {static_cast<RevocationType>(row.integer(0)), number_at(row, 2), row.text(1)},
            number_at(row, 3)};
      });
}

Status Rows::put_entries(const RootId& root_id, const std::vector<RevocationEntry>& entries,
                         std::uint64_t listed) {
  QUORATE_TRY(Query query,
              database_.query("INSERT INTO holding_entry (root_id, type, value, until, listed)"
                              " VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT (root_id, type, value)"
                              " DO UPDATE SET until = CASE WHEN holding_entry.until < ?4 THEN ?4"
                              " ELSE holding_entry.until END, listed = CASE WHEN"
                              " holding_entry.listed < ?5 THEN ?5 ELSE holding_entry.listed END"));
  for (const RevocationEntry& entry : entries) {
    query.bind(1, root_id).bind(2, static_cast<std::int64_t>(entry.type)).bind(3, entry.value);
    QUORATE_CHECK(query.bind(4, column(entry.until)).bind(5, column(listed)).run());
    query.reset();
  }
  return Done{};
}

Status Rows::drop_approved_entries() {
  // No such release opens a shared database, and a start must not write to one outside of a turn.
  if (database_.server() != nullptr) return Done{};
  QUORATE_CHECK(database_.run("DELETE FROM holding_entry WHERE listed = 0"));
  return database_.run("DELETE FROM holding_list_approved WHERE number > 0");
}

Result<std::vector<Hash>> Rows::batch_hashes() {
  QUORATE_TRY(Query query, database_.query("SELECT hash FROM holding_batch ORDER BY hash"));
  return read_hashes(query);
}

Result<std::optional<Bytes>> Rows::batch(const Hash& hash) {
  QUORATE_TRY(Query query, database_.query("SELECT batch FROM holding_batch WHERE hash = ?1"));
  QUORATE_TRY(const bool has_row, query.bind(1, hash).step());
  return has_row ? std::optional<Bytes>(query.blob(0)) : std::nullopt;
}

Status Rows::put_batch(const Hash& hash, ByteView batch) {
  QUORATE_TRY(Query query, database_.query("INSERT INTO holding_batch (hash, batch) VALUES (?1, ?2)"
                                           " ON CONFLICT (hash) DO UPDATE SET batch = ?2"));
  return query.bind(1, hash).bind(2, batch).run();
}

Status Rows::drop_batch(const Hash& hash) {
  return run("DELETE FROM holding_batch WHERE hash = ?1", hash);
}

Result<std::vector<TrustedRootRow>> Rows::trusted() {
  QUORATE_TRY(
      Query query,
      database_.query("SELECT root_id, key, forgotten FROM holding_heeded ORDER BY root_id"));
  return store::read_rows<TrustedRootRow>(query, [](const Query& row) -> Result<TrustedRootRow> {
    QUORATE_TRY(const RootId root_id, exactly<32>(row.blob(0)));
    return TrustedRootRow{root_id, row.blob(1), row.integer(2) != 0};
  });
}

Status Rows::put_trusted(const TrustedRootRow& row) {
  QUORATE_TRY(Query query, database_.query("INSERT INTO holding_heeded (root_id, key, forgotten)"
                                           " VALUES (?1, ?2, ?3) ON CONFLICT (root_id)"
                                           " DO UPDATE SET key = ?2, forgotten = ?3"));
  query.bind(1, row.root_id).bind(2, row.key);
  return query.bind(3, static_cast<std::int64_t>(row.is_forgotten)).run();
}

}  // namespace quorate::node::trust
