#include "node/store/tables.h"

#include <map>

#include "crypto/base/printable.h"

namespace quorate::store {
namespace {

constexpr const char* tables_of_trust[] = {
    "CREATE TABLE IF NOT EXISTS holding_list (root_id BLOB NOT NULL, number INTEGER NOT NULL,"
    " document BLOB NOT NULL, list TEXT NOT NULL, issued INTEGER NOT NULL,"
    " next_update INTEGER NOT NULL, payload BLOB NOT NULL, signature BLOB NOT NULL,"
    " UNIQUE (root_id, number, document)) STRICT",
    "CREATE TABLE IF NOT EXISTS holding_list_name (root_id BLOB PRIMARY KEY, list TEXT NOT NULL)"
    " STRICT, WITHOUT ROWID",
    "CREATE TABLE IF NOT EXISTS holding_list_approved (root_id BLOB NOT NULL,"
    " number INTEGER NOT NULL, document BLOB NOT NULL, issued INTEGER NOT NULL,"
    " PRIMARY KEY (root_id, number)) STRICT, WITHOUT ROWID",
    "CREATE TABLE IF NOT EXISTS holding_entry (root_id BLOB NOT NULL, type INTEGER NOT NULL,"
    " value TEXT NOT NULL, until INTEGER NOT NULL, listed INTEGER NOT NULL,"
    " PRIMARY KEY (root_id, type, value)) STRICT, WITHOUT ROWID",
    "CREATE TABLE IF NOT EXISTS holding_bundle (version INTEGER PRIMARY KEY, hash BLOB NOT NULL,"
    " expires INTEGER NOT NULL, list TEXT NOT NULL, list_root BLOB NOT NULL,"
    " payload BLOB NOT NULL, signatures BLOB NOT NULL) STRICT",
    "CREATE TABLE IF NOT EXISTS holding_bundle_approved (version INTEGER PRIMARY KEY,"
    " hash BLOB NOT NULL) STRICT",
    "CREATE TABLE IF NOT EXISTS holding_bundle_split (version INTEGER PRIMARY KEY,"
    " hash BLOB NOT NULL, payload BLOB NOT NULL, signatures BLOB NOT NULL) STRICT",
    "CREATE TABLE IF NOT EXISTS holding_bundle_trusted (one INTEGER PRIMARY KEY CHECK (one = 1),"
    " hash BLOB NOT NULL) STRICT",
    "CREATE TABLE IF NOT EXISTS holding_list_kept (root_id BLOB NOT NULL, number INTEGER NOT NULL,"
    " document BLOB NOT NULL, list TEXT NOT NULL, issued INTEGER NOT NULL,"
    " next_update INTEGER NOT NULL, payload BLOB NOT NULL, signature BLOB NOT NULL,"
    " UNIQUE (root_id, document)) STRICT",
    "CREATE TABLE IF NOT EXISTS holding_list_freed (root_id BLOB PRIMARY KEY,"
    " number INTEGER NOT NULL) STRICT, WITHOUT ROWID",
    "CREATE TABLE IF NOT EXISTS holding_batch (hash BLOB PRIMARY KEY, batch BLOB NOT NULL) STRICT",
    "CREATE TABLE IF NOT EXISTS holding_heeded (root_id BLOB PRIMARY KEY, key BLOB NOT NULL,"
    " forgotten INTEGER NOT NULL) STRICT, WITHOUT ROWID",
};

// clang-format off
std::vector<Table> tables_of_the_ledger() {
  using enum Column::Type;
  constexpr bool or_null = true;
  return {
      {"fact", 1, {{"name", text}, {"value", blob}}},
      {"leaf", 1, {{"number", integer}, {"data", blob}}},
      {"subtree", 1, {{"number", integer}, {"hash", blob}}},
      {"checkpoint", 1, {{"number", integer}, {"note", text}}},
      {"cosigned", 1, {{"identity", blob}, {"origin", text}, {"note", text}}},
      {"segment", 1, {{"number", integer}, {"level", integer}, {"erased", integer}}},
      {"asked", 3, {{"not_after", integer}, {"request", integer}, {"leaf", integer}}},
      {"answer", 1, {{"leaf", integer}, {"person", text}, {"policy_file", blob}, {"lists", blob},
          {"stands_until", integer}, {"reason_salt", blob}, {"listed", blob}, {"proof", blob}}},
      {"spent_nonce", 2, {{"made", integer}, {"hiding", blob}}},
      {"pruned", 1, {{"number", integer}, {"leaf", integer}}},
      {"serial", 2, {{"root_id", blob}, {"serial", integer}, {"request_id", blob}}},
      {"live", 2, {{"valid_before", integer}, {"leaf", integer}, {"root_id", blob},
          {"serial", integer}}},
      {"bucket", 1, {{"name", text}, {"owed", integer}, {"seconds", integer},
          {"updated_ms", integer}, {"full_ms", integer}}},
      {"text", 1, {{"leaf", integer}, {"request_id", blob}, {"texts", blob}}},
      {"shared_text", 1, {{"number", integer}, {"hash", blob}, {"since", integer},
          {"until", integer, or_null}, {"salt", blob}, {"text", blob}}},
      {"found", 3, {{"run", integer}, {"id", integer}, {"leaf", integer}}},
      {"text_mark", 1, {{"mark", integer}, {"leaf", integer}}},
      {"verdict", 1, {{"number", integer}, {"request_id", blob}, {"person", text},
          {"decision", integer}, {"code", integer}, {"profile", blob}, {"revocation", integer},
          {"policy_file", blob}, {"record", blob}, {"signature", blob}, {"reason_salt", blob},
          {"leaf", integer}, {"lists", blob}, {"stands_until", integer}, {"vouched", blob}}},
      {"listed", 2, {{"request_id", blob}, {"evidence", blob}, {"vouched", blob}}},
      {"veiled", 1, {{"veil", blob}, {"salt", blob}, {"text", blob}}},
      {"spent", 1, {{"hiding", blob}}},
  };
}

std::vector<Table> tables_of_the_roots() {
  using enum Column::Type;
  constexpr bool or_null = true;
  return {
      {"ceremony", 1, {{"number", integer}, {"id", blob}, {"proposal", blob}, {"root", text},
          {"not_after", integer}, {"state", integer}, {"hello", blob}, {"receive_keys", blob},
          {"hellos", blob}, {"deal", blob}, {"deals", blob}, {"answer", blob}, {"record", blob},
          {"candidate_key", blob, or_null}, {"candidate", blob, or_null}, {"confirms", blob}}},
      {"root", 1, {{"name", text}, {"root_id", blob}, {"ceremony", blob}, {"record", blob},
          {"share_key", blob, or_null}, {"share", blob, or_null}}},
      {"consent", 2, {{"id", blob}, {"place", integer}, {"role", integer}, {"person", text},
          {"signature", blob}}},
      {"waiting", 1, {{"id", blob}, {"what", text}, {"root", text}, {"body", blob},
          {"not_after", integer}, {"rejected", integer}}},
      {"mark", 2, {{"mark", integer}, {"ceremony", blob}, {"root", text}, {"number", integer}}},
      {"retirement", 2, {{"root_id", blob}, {"body", blob}, {"ends", integer}, {"done", integer}}},
      {"seen_client", 3, {{"root_id", blob}, {"why", integer}, {"identity", blob},
          {"period", integer}, {"time", integer}}},
      {"handover", 2, {{"root_id", blob}, {"transcript", blob}, {"epoch", integer},
          {"proposal", blob}, {"since", integer}, {"state", integer}}},
      {"released", 2, {{"root_id", blob}, {"name", text}, {"content", text}, {"since", integer}}},
      {"kept_statement", 1, {{"request_id", blob}, {"first", blob}, {"statement", blob}}},
      {"root_certificate", 1, {{"root_id", blob}, {"certificate", blob}}},
      {"server_certificate", 2, {{"root_id", blob}, {"name", text}, {"request_id", blob},
          {"valid_after", integer}, {"valid_before", integer}}},
      {"letter", 1, {{"rowid", integer}, {"id", blob}, {"not_after", integer}, {"notes", blob},
          {"request", blob}}},
      {"node_card", 1, {{"rowid", integer}, {"body", blob}, {"signature", blob}}},
      {"holding_list", 3, {{"root_id", blob}, {"number", integer}, {"document", blob},
          {"list", text}, {"issued", integer}, {"next_update", integer}, {"payload", blob},
          {"signature", blob}}},
      {"holding_list_kept", 2, {{"root_id", blob}, {"document", blob}, {"number", integer},
          {"list", text}, {"issued", integer}, {"next_update", integer}, {"payload", blob},
          {"signature", blob}}},
      {"holding_list_name", 1, {{"root_id", blob}, {"list", text}}},
      {"holding_list_approved", 2, {{"root_id", blob}, {"number", integer}, {"document", blob},
          {"issued", integer}}},
      {"holding_list_freed", 1, {{"root_id", blob}, {"number", integer}}},
      {"holding_entry", 3, {{"root_id", blob}, {"type", integer}, {"value", text},
          {"until", integer}, {"listed", integer}}},
      {"holding_batch", 1, {{"hash", blob}, {"batch", blob}}},
      {"holding_heeded", 1, {{"root_id", blob}, {"key", blob}, {"forgotten", integer}}},
      {"holding_bundle", 1, {{"version", integer}, {"hash", blob}, {"expires", integer},
          {"list", text}, {"list_root", blob}, {"payload", blob}, {"signatures", blob}}},
      {"holding_bundle_approved", 1, {{"version", integer}, {"hash", blob}}},
      {"holding_bundle_split", 1, {{"version", integer}, {"hash", blob}, {"payload", blob},
          {"signatures", blob}}},
      {"holding_bundle_trusted", 1, {{"one", integer}, {"hash", blob}}},
  };
}
// clang-format on

// These tables mirror the SQLite schema. Strings are bytea, so that they can contain any byte and
// sort bytewise regardless of the server's locale. There are no sequences: a new row is numbered
// one above the current maximum.
//
// PostgreSQL limits an index entry to about 2,700 bytes. The longest keys are released names (about
// 1,000 bytes) and bucket names (a profile's name plus a person's or host's name).
constexpr const char* schema_on_postgres =
    R"(
CREATE TABLE layout (number bigint PRIMARY KEY);
CREATE TABLE fact (name bytea PRIMARY KEY, value bytea NOT NULL);

CREATE TABLE leaf (number bigint PRIMARY KEY, data bytea NOT NULL);
CREATE TABLE subtree (number bigint PRIMARY KEY, hash bytea NOT NULL);
CREATE TABLE checkpoint (number bigint PRIMARY KEY CHECK (number = 1), note bytea NOT NULL);
CREATE TABLE cosigned (identity bytea PRIMARY KEY, origin bytea NOT NULL, note bytea NOT NULL);
CREATE TABLE segment (number bigint PRIMARY KEY, level bigint NOT NULL, erased bigint NOT NULL);

CREATE TABLE asked (
  not_after bigint, request bigint, leaf bigint, PRIMARY KEY (not_after, request, leaf));
CREATE TABLE answer (
  leaf bigint PRIMARY KEY, stands_until bigint NOT NULL, person bytea NOT NULL,
  policy_file bytea NOT NULL, lists bytea NOT NULL, reason_salt bytea NOT NULL,
  listed bytea NOT NULL, proof bytea NOT NULL);
CREATE TABLE spent_nonce (made bigint, hiding bytea, PRIMARY KEY (made, hiding));
CREATE TABLE pruned (number bigint PRIMARY KEY CHECK (number = 1), leaf bigint NOT NULL);
CREATE TABLE serial (
  root_id bytea, serial bigint, request_id bytea NOT NULL, PRIMARY KEY (root_id, serial));
CREATE TABLE live (
  valid_before bigint, leaf bigint, serial bigint NOT NULL, root_id bytea NOT NULL,
  PRIMARY KEY (valid_before, leaf));
CREATE INDEX live_by_serial ON live (root_id, serial);
CREATE TABLE bucket (
  name bytea PRIMARY KEY, owed bigint NOT NULL, seconds bigint NOT NULL,
  updated_ms bigint NOT NULL, full_ms bigint NOT NULL);
CREATE INDEX bucket_by_full ON bucket (full_ms);

CREATE TABLE text (leaf bigint PRIMARY KEY, request_id bytea NOT NULL, texts bytea NOT NULL);
CREATE TABLE shared_text (
  number bigint PRIMARY KEY, hash bytea NOT NULL UNIQUE, since bigint NOT NULL, until bigint,
  salt bytea NOT NULL, text bytea NOT NULL);
CREATE TABLE found (run bigint, id bigint, leaf bigint, PRIMARY KEY (run, id, leaf));
CREATE TABLE text_mark (mark bigint PRIMARY KEY, leaf bigint NOT NULL);

CREATE TABLE verdict (
  number bigint PRIMARY KEY, request_id bytea NOT NULL, person bytea NOT NULL,
  decision bigint NOT NULL, code bigint NOT NULL, profile bytea NOT NULL,
  revocation bigint NOT NULL, policy_file bytea NOT NULL, record bytea NOT NULL,
  signature bytea NOT NULL, reason_salt bytea NOT NULL, leaf bigint NOT NULL UNIQUE,
  lists bytea NOT NULL, stands_until bigint NOT NULL, vouched bytea NOT NULL);
CREATE TABLE listed (
  request_id bytea, evidence bytea, vouched bytea NOT NULL, PRIMARY KEY (request_id, evidence));
CREATE TABLE veiled (veil bytea PRIMARY KEY, salt bytea NOT NULL, text bytea NOT NULL);
CREATE TABLE spent (hiding bytea PRIMARY KEY);

CREATE TABLE ceremony (
  number bigint PRIMARY KEY, id bytea NOT NULL UNIQUE, proposal bytea NOT NULL,
  root bytea NOT NULL, not_after bigint NOT NULL, state bigint NOT NULL, hello bytea NOT NULL,
  receive_keys bytea NOT NULL, hellos bytea NOT NULL, deal bytea NOT NULL, deals bytea NOT NULL,
  answer bytea NOT NULL, record bytea NOT NULL, candidate_key bytea, candidate bytea,
  confirms bytea NOT NULL);
CREATE INDEX ceremony_by_state ON ceremony (state, root);
CREATE INDEX ceremony_by_transcript ON ceremony (substr(record, length(record) - 31));
CREATE TABLE root (
  name bytea PRIMARY KEY, root_id bytea NOT NULL UNIQUE, ceremony bytea NOT NULL,
  record bytea NOT NULL, share_key bytea, share bytea);
CREATE TABLE consent (
  id bytea, place bigint, role bigint NOT NULL, person bytea NOT NULL, signature bytea NOT NULL,
  PRIMARY KEY (id, place));
CREATE TABLE waiting (
  id bytea PRIMARY KEY, what bytea NOT NULL, root bytea NOT NULL, body bytea NOT NULL,
  not_after bigint NOT NULL, rejected bigint NOT NULL);
CREATE TABLE mark (
  mark bigint, ceremony bytea, root bytea NOT NULL, number bigint NOT NULL,
  PRIMARY KEY (mark, ceremony));
CREATE TABLE retirement (
  root_id bytea, body bytea, ends bigint NOT NULL, done bigint NOT NULL,
  PRIMARY KEY (root_id, body));
CREATE TABLE seen_client (
  root_id bytea, why bigint, identity bytea, period bigint NOT NULL, time bigint NOT NULL,
  PRIMARY KEY (root_id, why, identity));
CREATE TABLE handover (
  root_id bytea, transcript bytea, epoch bigint NOT NULL, proposal bytea NOT NULL,
  since bigint NOT NULL, state bigint NOT NULL, PRIMARY KEY (root_id, transcript));

CREATE TABLE released (
  root_id bytea, name bytea, content bytea NOT NULL, since bigint NOT NULL,
  PRIMARY KEY (root_id, name));
CREATE TABLE kept_statement (
  request_id bytea PRIMARY KEY, first bytea NOT NULL, statement bytea NOT NULL);
CREATE TABLE root_certificate (root_id bytea PRIMARY KEY, certificate bytea NOT NULL);
CREATE TABLE server_certificate (
  root_id bytea, name bytea, request_id bytea NOT NULL, valid_after bigint NOT NULL,
  valid_before bigint NOT NULL, PRIMARY KEY (root_id, name));
CREATE INDEX server_certificate_by_end ON server_certificate (root_id, valid_before);
CREATE TABLE letter (
  rowid bigint PRIMARY KEY, id bytea NOT NULL UNIQUE, not_after bigint NOT NULL,
  notes bytea NOT NULL, request bytea NOT NULL);
CREATE TABLE node_card (rowid bigint PRIMARY KEY, body bytea NOT NULL, signature bytea NOT NULL);

CREATE TABLE holding_list (
  root_id bytea, number bigint, document bytea, list bytea NOT NULL, issued bigint NOT NULL,
  next_update bigint NOT NULL, payload bytea NOT NULL, signature bytea NOT NULL,
  PRIMARY KEY (root_id, number, document));
CREATE TABLE holding_list_kept (
  root_id bytea, number bigint NOT NULL, document bytea, list bytea NOT NULL,
  issued bigint NOT NULL, next_update bigint NOT NULL, payload bytea NOT NULL,
  signature bytea NOT NULL, PRIMARY KEY (root_id, document));
CREATE TABLE holding_list_name (root_id bytea PRIMARY KEY, list bytea NOT NULL);
CREATE TABLE holding_list_approved (
  root_id bytea, number bigint, document bytea NOT NULL, issued bigint NOT NULL,
  PRIMARY KEY (root_id, number));
CREATE TABLE holding_list_freed (root_id bytea PRIMARY KEY, number bigint NOT NULL);
CREATE TABLE holding_entry (
  root_id bytea, type bigint, value bytea, until bigint NOT NULL, listed bigint NOT NULL,
  PRIMARY KEY (root_id, type, value));
CREATE TABLE holding_batch (hash bytea PRIMARY KEY, batch bytea NOT NULL);
CREATE TABLE holding_heeded (
  root_id bytea PRIMARY KEY, key bytea NOT NULL, forgotten bigint NOT NULL);
CREATE TABLE holding_bundle (
  version bigint PRIMARY KEY, hash bytea NOT NULL, expires bigint NOT NULL, list bytea NOT NULL,
  list_root bytea NOT NULL, payload bytea NOT NULL, signatures bytea NOT NULL);
CREATE TABLE holding_bundle_approved (version bigint PRIMARY KEY, hash bytea NOT NULL);
CREATE TABLE holding_bundle_split (
  version bigint PRIMARY KEY, hash bytea NOT NULL, payload bytea NOT NULL,
  signatures bytea NOT NULL);
CREATE TABLE holding_bundle_trusted (one bigint PRIMARY KEY CHECK (one = 1), hash bytea NOT NULL);
)"
    // Hashes, signatures and sealed keys are incompressible, so compression is turned off. A
    // verdict's texts stay inline while the row fits in a page, because moving them to the TOAST
    // table would double the writes.
    R"(
ALTER TABLE leaf ALTER data SET STORAGE EXTERNAL;
ALTER TABLE answer ALTER listed SET STORAGE EXTERNAL, ALTER proof SET STORAGE EXTERNAL;
ALTER TABLE text ALTER texts SET STORAGE EXTERNAL, SET (toast_tuple_target = 8160);
ALTER TABLE root ALTER record SET STORAGE EXTERNAL, ALTER share SET STORAGE EXTERNAL;
ALTER TABLE ceremony
  ALTER hello SET STORAGE EXTERNAL, ALTER receive_keys SET STORAGE EXTERNAL,
  ALTER hellos SET STORAGE EXTERNAL, ALTER deal SET STORAGE EXTERNAL,
  ALTER deals SET STORAGE EXTERNAL, ALTER answer SET STORAGE EXTERNAL,
  ALTER record SET STORAGE EXTERNAL, ALTER candidate SET STORAGE EXTERNAL,
  ALTER confirms SET STORAGE EXTERNAL;
)"
    // Statistics are disabled for personal data and sealed secrets. ANALYZE would copy sample
    // values to pg_statistic, where they would survive their erasure.
    R"(
ALTER TABLE text ALTER texts SET STATISTICS 0;
ALTER TABLE shared_text ALTER salt SET STATISTICS 0, ALTER text SET STATISTICS 0;
ALTER TABLE veiled ALTER salt SET STATISTICS 0, ALTER text SET STATISTICS 0;
ALTER TABLE answer ALTER person SET STATISTICS 0, ALTER reason_salt SET STATISTICS 0;
ALTER TABLE verdict ALTER person SET STATISTICS 0, ALTER reason_salt SET STATISTICS 0;
ALTER TABLE kept_statement ALTER statement SET STATISTICS 0;
ALTER TABLE bucket ALTER name SET STATISTICS 0;
ALTER TABLE letter ALTER notes SET STATISTICS 0, ALTER request SET STATISTICS 0;
ALTER TABLE root ALTER share SET STATISTICS 0;
ALTER TABLE ceremony ALTER receive_keys SET STATISTICS 0, ALTER candidate SET STATISTICS 0;
)";

struct TableOnServer {
  bool is_logged = false;
  std::map<std::string, std::string, std::less<>> types;  // SQL types, by column name.
};
using TablesOnServer = std::map<std::string, TableOnServer, std::less<>>;

Result<TablesOnServer> read_catalog(sql::Database& database) {
  QUORATE_TRY(sql::Query query,
              database.query("SELECT convert_to(relname, 'UTF8'), convert_to(attname, 'UTF8'),"
                             " convert_to(format_type(atttypid, NULL), 'UTF8'),"
                             " CASE relpersistence WHEN 'p' THEN 1 ELSE 0 END"
                             " FROM pg_class JOIN pg_attribute ON attrelid = pg_class.oid"
                             " WHERE relkind = 'r' AND attnum > 0 AND NOT attisdropped"
                             " AND relnamespace <> CAST('pg_catalog' AS regnamespace)"
                             " AND pg_table_is_visible(pg_class.oid)"));
  TablesOnServer found;
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return found;
    TableOnServer& table = found[query.text(0)];
    table.types[query.text(1)] = query.text(2);
    table.is_logged = query.integer(3) == 1;
  }
}

Unexpected<Error> changed_on_server(const Table& table, const std::string& how) {
  return fail(Code::io, "the table " + std::string(table.name) + " of the database " + how);
}

}  // namespace

std::span<const Table> all_tables() {
  static const std::vector<Table> all = [] {
    std::vector<Table> both = tables_of_the_ledger();
    for (Table& table : tables_of_the_roots()) both.push_back(std::move(table));
    return both;
  }();
  return all;
}

Result<std::set<std::string>> tables_in(sql::Database& database) {
  const char* const sql =
      database.dialect() == sql::Dialect::sqlite
          ? "SELECT name FROM sqlite_master WHERE type = 'table'"
            " AND substr(name, 1, 7) <> 'sqlite_'"
          : "SELECT convert_to(relname, 'UTF8') FROM pg_class WHERE relkind IN ('r', 'p')"
            " AND relnamespace <> CAST('pg_catalog' AS regnamespace) AND pg_table_is_visible(oid)"
            // Hosted databases come with extensions, whose tables must not be counted.
            " AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = pg_class.tableoid"
            " AND objid = pg_class.oid AND deptype = 'e')";
  QUORATE_TRY(sql::Query query, database.query(sql));
  std::set<std::string> names;
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return names;
    names.insert(query.text(0));
  }
}

Status add_tables_of_trust(sql::Database& database) {
  if (database.dialect() == sql::Dialect::postgres) return Done{};
  for (const char* table : tables_of_trust) QUORATE_CHECK(database.run(table));
  return Done{};
}

const char* postgres_schema() { return schema_on_postgres; }

Status check_right_to_make_tables(sql::Database& database) {
  QUORATE_TRY(
      sql::Query query,
      database.query("SELECT convert_to(format('%I TO %I', coalesce(current_schema(), 'public'),"
                     " current_user), 'UTF8')"
                     " WHERE has_schema_privilege(current_schema(), 'CREATE') IS NOT TRUE"));
  QUORATE_TRY(const bool lacks_right, query.step());
  if (!lacks_right) return Done{};
  return fail(Code::configuration,
              "the node's role may not make tables in this database; as the schema's owner, run "
              "there: GRANT USAGE, CREATE ON SCHEMA " +
                  printable(query.text(0)));
}

Status check_postgres_tables(sql::Database& database) {
  QUORATE_TRY(const TablesOnServer found, read_catalog(database));
  for (const Table& table : all_tables()) {
    const auto actual = found.find(table.name);
    if (actual == found.end())
      return changed_on_server(
          table,
          "is missing; if it was dropped, replace the node, and never restore it from a backup");
    if (!actual->second.is_logged) {
      return changed_on_server(table, "is unlogged, so a crash would empty it; run ALTER TABLE " +
                                          std::string(table.name) + " SET LOGGED");
    }
    for (const Column& column : table.columns) {
      const std::string type = column.type == Column::Type::integer ? "bigint" : "bytea";
      const auto actual_type = actual->second.types.find(column.name);
      if (actual_type != actual->second.types.end() && actual_type->second == type) continue;
      return changed_on_server(table, "was changed; it needs its column " +
                                          std::string(column.name) + " " + type + " back");
    }
  }
  return Done{};
}

}  // namespace quorate::store
