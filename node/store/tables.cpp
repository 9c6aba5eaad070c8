#include "node/store/tables.h"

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

}  // namespace

std::span<const Table> all_tables() {
  static const std::vector<Table> all = [] {
    std::vector<Table> both = tables_of_the_ledger();
    for (Table& table : tables_of_the_roots()) both.push_back(std::move(table));
    return both;
  }();
  return all;
}

Result<std::set<std::string>> tables_in(Database& database) {
  const char* const sql =
      database.dialect() == Dialect::sqlite
          ? "SELECT name FROM sqlite_master WHERE type = 'table'"
            " AND substr(name, 1, 7) <> 'sqlite_'"
          : "SELECT convert_to(relname, 'UTF8') FROM pg_class WHERE relkind IN ('r', 'p')"
            " AND relnamespace <> CAST('pg_catalog' AS regnamespace) AND pg_table_is_visible(oid)"
            // Hosted databases come with extensions, and those with tables.
            " AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = pg_class.tableoid"
            " AND objid = pg_class.oid AND deptype = 'e')";
  QUORATE_TRY(Query query, database.query(sql));
  std::set<std::string> names;
  for (;;) {
    QUORATE_TRY(const bool has_row, query.step());
    if (!has_row) return names;
    names.insert(query.text(0));
  }
}

Status add_tables_of_trust(Database& database) {
  if (database.dialect() == Dialect::postgres) return Done{};
  for (const char* table : tables_of_trust) QUORATE_CHECK(database.run(table));
  return Done{};
}

}  // namespace quorate::store
