#include "node/revocation/rows.h"

#include "node/revocation/trust_store.h"
#include "node/store/tables.h"
#include "proto/encoding/layout.h"

namespace quorate::revocation {

using sql::Query;
using sql::row_of;

namespace {

Bytes encode(const std::vector<Bytes>& signatures) {
  encoding::Writer writer;
  writer.count(signatures.size());
  for (const Bytes& signature : signatures) writer.blob(signature);
  return std::move(writer).bytes();
}

Result<std::vector<Bytes>> decode(ByteView bytes) {
  encoding::Reader reader(bytes);
  QUORATE_TRY(const std::uint16_t count, reader.count(signature_count_limit, "signatures"));
  std::vector<Bytes> out;
  for (std::uint16_t i = 0; i < count; ++i) {
    QUORATE_TRY(const ByteView signature, reader.blob(signature_size_limit, "signature"));
    out.emplace_back(signature.begin(), signature.end());
  }
  QUORATE_CHECK(reader.finish("the signatures"));
  return out;
}

Result<BundleRow> read_bundle(const Query& from) {
  BundleRow row;
  QUORATE_CHECK(
      from.read(row.version, row.hash, row.expires, row.list, row.list_root, row.payload));
  QUORATE_TRY(row.signatures, decode(from.view(6)));
  return row;
}

Result<BundleRow> read_split_bundle(const Query& from) {
  BundleRow row;
  QUORATE_CHECK(from.read(row.version, row.payload));
  QUORATE_TRY(row.signatures, decode(from.view(2)));
  return row;
}

constexpr auto read_list = row_of<ListRow, RootId, std::uint64_t, Hash, std::string, std::uint64_t,
                                  std::uint64_t, Bytes, Bytes>;

Status write_list(sql::Database& database, const char* sql, const ListRow& row) {
  return database.run(sql, row.root_id, row.number, row.document, row.list, row.issued,
                      row.next_update, row.payload, row.signature);
}

// The statement that writes these rows over the kept ones of the same documents.
std::string retained_list_from(const std::string& rows) {
  return "INSERT INTO holding_list_kept (root_id, number, document, list, issued, next_update,"
         " payload, signature) " +
         rows +
         " ON CONFLICT (root_id, document)"
         " DO UPDATE SET number = excluded.number, list = excluded.list,"
         " issued = excluded.issued, next_update = excluded.next_update,"
         " payload = excluded.payload, signature = excluded.signature";
}

}  // namespace

Status Rows::create_tables() { return store::add_tables_of_trust(database_); }

Result<std::vector<std::uint64_t>> Rows::bundle_versions() {
  return database_.all(row_of<std::uint64_t>,
                       "SELECT version FROM holding_bundle ORDER BY version");
}

Result<std::optional<BundleRow>> Rows::newest_bundle() {
  return database_.first(read_bundle,
                         "SELECT version, hash, expires, list, list_root, payload, signatures FROM "
                         "holding_bundle ORDER BY version DESC LIMIT 1");
}

Result<std::optional<BundleRow>> Rows::bundle(std::uint64_t version) {
  return database_.first(read_bundle,
                         "SELECT version, hash, expires, list, list_root, payload, signatures FROM "
                         "holding_bundle WHERE version = ?1",
                         version);
}

Status Rows::put_bundle(const BundleRow& row) {
  return database_.run(
      "INSERT INTO holding_bundle (version, hash, expires, list, list_root, payload, signatures) "
      "VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)",
      row.version, row.hash, row.expires, row.list, row.list_root, row.payload,
      encode(row.signatures));
}

Status Rows::drop_bundles_from(std::uint64_t version) {
  return database_.run("DELETE FROM holding_bundle WHERE version >= ?1", version);
}

Result<std::optional<Hash>> Rows::approved_bundle(std::uint64_t version) {
  return database_.value<Hash>("SELECT hash FROM holding_bundle_approved WHERE version = ?1",
                               version);
}

Status Rows::put_approved_bundle(std::uint64_t version, const Hash& hash) {
  return database_.run(
      "INSERT INTO holding_bundle_approved (version, hash) VALUES (?1, ?2) ON CONFLICT (version) "
      "DO NOTHING",
      version, hash);
}

Status Rows::drop_approved_bundle(std::uint64_t version) {
  return database_.run("DELETE FROM holding_bundle_approved WHERE version = ?1", version);
}

Status Rows::drop_approved_bundles_from(std::uint64_t version) {
  return database_.run("DELETE FROM holding_bundle_approved WHERE version >= ?1", version);
}

Result<std::optional<std::uint64_t>> Rows::split() {
  return database_.value<std::uint64_t>(
      "SELECT version FROM holding_bundle_split ORDER BY version LIMIT 1");
}

Status Rows::put_split(const BundleRow& other) {
  return database_.run(
      "INSERT INTO holding_bundle_split (version, hash, payload, signatures) VALUES (?1, ?2, ?3, "
      "?4) ON CONFLICT (version) DO NOTHING",
      other.version, other.hash, other.payload, encode(other.signatures));
}

Result<std::optional<BundleRow>> Rows::split_bundle(std::uint64_t version) {
  return database_.first(
      read_split_bundle,
      "SELECT version, payload, signatures FROM holding_bundle_split WHERE version = ?1", version);
}

Status Rows::drop_splits_from(std::uint64_t version) {
  return database_.run("DELETE FROM holding_bundle_split WHERE version >= ?1", version);
}

Result<std::optional<Hash>> Rows::trusted_bundle() {
  return database_.value<Hash>("SELECT hash FROM holding_bundle_trusted");
}

Status Rows::put_trusted_bundle(const Hash& hash) {
  return database_.run(
      "INSERT INTO holding_bundle_trusted (one, hash) VALUES (1, ?1) ON CONFLICT (one) DO UPDATE "
      "SET hash = ?1",
      hash);
}

// --- revocation lists and batches

Result<std::vector<RootId>> Rows::list_roots() {
  return database_.all(
      row_of<RootId>,
      "SELECT root_id FROM holding_list UNION SELECT root_id FROM holding_list_kept UNION SELECT "
      "root_id FROM holding_entry ORDER BY root_id");
}

Result<std::vector<ListRow>> Rows::lists(const RootId& root_id) {
  return database_.all(read_list,
                       "SELECT root_id, number, document, list, issued, next_update, payload, "
                       "signature FROM holding_list WHERE root_id = ?1 ORDER BY number, document",
                       root_id);
}

Result<std::vector<ListRow>> Rows::retained_lists(const RootId& root_id) {
  return database_.all(read_list,
                       "SELECT root_id, number, document, list, issued, next_update, payload, "
                       "signature FROM holding_list_kept WHERE root_id = ?1 ORDER BY document",
                       root_id);
}

Result<ListRow> Rows::list(const RootId& root_id, const Hash& document) {
  QUORATE_TRY(
      std::optional<ListRow> row,
      database_.first(read_list,
                      "SELECT root_id, number, document, list, issued, next_update, payload, "
                      "signature FROM holding_list WHERE root_id = ?1 AND document = ?2 UNION ALL "
                      "SELECT root_id, number, document, list, issued, next_update, payload, "
                      "signature FROM holding_list_kept WHERE root_id = ?1 AND document = ?2",
                      root_id, document));
  if (!row)
    return fail(
        Code::io,
        "a revocation list is in the node's index but not in its database: the database is "
        "damaged, or another process changed it; if a restart does not help, replace the node");
  return *std::move(row);
}

Status Rows::put_list(const ListRow& row, const std::vector<RevocationEntry>& entries) {
  QUORATE_CHECK(
      write_list(database_,
                 "INSERT INTO holding_list (root_id, number, document, list, issued, next_update, "
                 "payload, signature) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)",
                 row));
  return put_entries(row.root_id, entries, row.number);
}

Status Rows::put_retained_list(const ListRow& row) {
  static const std::string sql = retained_list_from("VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)");
  return write_list(database_, sql.c_str(), row);
}

Status Rows::keep_older_lists(const RootId& root_id, std::uint64_t number) {
  static const std::string keep = retained_list_from(
      "SELECT root_id, number, document, list, issued, next_update, payload, signature"
      " FROM holding_list WHERE root_id = ?1 AND number < ?2");
  for (const char* sql :
       {keep.c_str(), "DELETE FROM holding_list WHERE root_id = ?1 AND number < ?2",
        "DELETE FROM holding_entry WHERE root_id = ?1 AND listed BETWEEN 1 AND ?2 - 1"}) {
    QUORATE_CHECK(database_.run(sql, root_id, number));
  }
  return Done{};
}

Status Rows::drop_retained_list(const RootId& root_id, const Hash& document) {
  return database_.run("DELETE FROM holding_list_kept WHERE root_id = ?1 AND document = ?2",
                       root_id, document);
}

Status Rows::drop_lists(const RootId& root_id) {
  QUORATE_CHECK(database_.run("DELETE FROM holding_list WHERE root_id = ?1", root_id));
  QUORATE_CHECK(database_.run("DELETE FROM holding_list_kept WHERE root_id = ?1", root_id));
  QUORATE_CHECK(database_.run("DELETE FROM holding_entry WHERE root_id = ?1", root_id));
  return database_.run("DELETE FROM holding_list_name WHERE root_id = ?1", root_id);
}

Result<std::optional<std::string>> Rows::list_name(const RootId& root_id) {
  return database_.value<std::string>("SELECT list FROM holding_list_name WHERE root_id = ?1",
                                      root_id);
}

Status Rows::put_list_name(const RootId& root_id, const std::string& list) {
  return database_.run(
      "INSERT INTO holding_list_name (root_id, list) VALUES (?1, ?2) ON CONFLICT (root_id) DO "
      "UPDATE SET list = ?2",
      root_id, list);
}

Result<std::uint64_t> Rows::freed_up_to(const RootId& root_id) {
  return database_.value_or(std::uint64_t{0},
                            "SELECT number FROM holding_list_freed WHERE root_id = ?1", root_id);
}

Status Rows::put_freed_up_to(const RootId& root_id, std::uint64_t number) {
  return database_.run(
      "INSERT INTO holding_list_freed (root_id, number) VALUES (?1, ?2) ON CONFLICT (root_id) DO "
      "UPDATE SET number = ?2",
      root_id, number);
}

Result<std::vector<EntryRow>> Rows::entries(const RootId& root_id) {
  const auto read = +[](const Query& row) -> Result<EntryRow> {
    return EntryRow{{row.number<RevocationType>(0), row.number(2), row.text(1)}, row.number(3)};
  };
  return database_.all(read,
                       "SELECT type, value, until, listed FROM holding_entry WHERE root_id = ?1 "
                       "ORDER BY type, value",
                       root_id);
}

Status Rows::put_entries(const RootId& root_id, const std::vector<RevocationEntry>& entries,
                         std::uint64_t listed) {
  QUORATE_TRY(Query query,
              database_.query(
                  "INSERT INTO holding_entry (root_id, type, value, until, listed) VALUES (?1, ?2, "
                  "?3, ?4, ?5) ON CONFLICT (root_id, type, value) DO UPDATE SET until = CASE WHEN "
                  "holding_entry.until < ?4 THEN ?4 ELSE holding_entry.until END, listed = CASE "
                  "WHEN holding_entry.listed < ?5 THEN ?5 ELSE holding_entry.listed END"));
  for (const RevocationEntry& entry : entries) {
    QUORATE_CHECK(query.bind_all(root_id, entry.type, entry.value, entry.until, listed).run());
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
  return database_.all(row_of<Hash>, "SELECT hash FROM holding_batch ORDER BY hash");
}

Result<std::optional<Bytes>> Rows::batch(const Hash& hash) {
  return database_.value<Bytes>("SELECT batch FROM holding_batch WHERE hash = ?1", hash);
}

Status Rows::put_batch(const Hash& hash, ByteView batch) {
  return database_.run(
      "INSERT INTO holding_batch (hash, batch) VALUES (?1, ?2) ON CONFLICT (hash) DO UPDATE SET "
      "batch = ?2",
      hash, batch);
}

Status Rows::drop_batch(const Hash& hash) {
  return database_.run("DELETE FROM holding_batch WHERE hash = ?1", hash);
}

Result<std::vector<TrustedRootRow>> Rows::trusted() {
  return database_.all(row_of<TrustedRootRow, RootId, Bytes, bool>,
                       "SELECT root_id, key, forgotten FROM holding_heeded ORDER BY root_id");
}

Status Rows::put_trusted(const TrustedRootRow& row) {
  return database_.run(
      "INSERT INTO holding_heeded (root_id, key, forgotten) VALUES (?1, ?2, ?3) ON CONFLICT "
      "(root_id) DO UPDATE SET key = ?2, forgotten = ?3",
      row.root_id, row.key, row.is_forgotten);
}

}  // namespace quorate::revocation
