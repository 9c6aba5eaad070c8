#include "client/acme/store.h"

#include <algorithm>
#include <type_traits>

#include "platform/sql/sqlite.h"
#include "proto/encoding/sha256.h"

namespace quorate::front_end {

// Of each kind, in one step of sweep(). So no request waits long behind one.
inline constexpr std::size_t rows_per_sweep = 64;
// After its end.
inline constexpr std::uint64_t certificate_kept_s = std::uint64_t{8} * 86'400;

inline Id id_at(const sql::Query& row, int column) {
  const Bytes bytes = row.blob(column);
  Id id{};
  std::copy_n(bytes.begin(), std::min(bytes.size(), id.size()), id.begin());
  return id;
}

inline Id only_id(const sql::Query& row) { return id_at(row, 0); }
inline std::uint64_t only_number(const sql::Query& row) { return row.number(0); }

template <typename Row>
std::optional<Row> first_of(std::vector<Row> rows) {
  if (rows.empty()) return std::nullopt;
  return std::move(rows.front());
}

template <typename Each, typename... Values>
void Store::select(const char* sql, const Each& on_row, const Values&... values) {
  if (failure_) return;
  holds([&]() -> Status {
    QUORATE_TRY(sql::Query query, database_->select(sql, values...));
    for (;;) {
      QUORATE_TRY(const bool has_row, query.step());
      if (!has_row) return Done{};
      on_row(query);
    }
  }());
}

template <typename Row, typename... Values>
std::vector<Row> Store::rows(Row (*read)(const sql::Query&), const char* sql,
                             const Values&... values) {
  std::vector<Row> found;
  select(sql, [&](const sql::Query& row) { found.push_back(read(row)); }, values...);
  return found;
}

template <typename... Values>
void Store::write(const char* sql, const Values&... values) {
  if (failure_ || (!database_->is_in_transaction() && !holds(database_->begin()))) return;
  select(sql, [](const sql::Query&) {}, values...);
}

namespace {

constexpr std::uint64_t schema_version = 1;

// `state` has the numbers of State. A certificate's `stage` is 0 while it is the newest for its
// names, 1 once that one is in its last sixth, and else 2; at `due` sweep() moves it on. The
// triggers count stage 1, so that a metric need not.
constexpr const char* schema[] = {
    "CREATE TABLE accounts (id BLOB PRIMARY KEY, jwk TEXT NOT NULL, contacts TEXT NOT NULL,"
    " is_deactivated INTEGER NOT NULL, invitation TEXT NOT NULL)",
    "CREATE TABLE account_keys (thumbprint BLOB PRIMARY KEY, account BLOB NOT NULL) WITHOUT ROWID",
    "CREATE TABLE invitation_uses (id TEXT PRIMARY KEY, uses INTEGER NOT NULL) WITHOUT ROWID",

    "CREATE TABLE orders (number INTEGER PRIMARY KEY, id BLOB NOT NULL UNIQUE,"
    " account BLOB NOT NULL, ends INTEGER NOT NULL, state INTEGER NOT NULL, bytes BLOB NOT NULL,"
    " profile TEXT NOT NULL, identifiers TEXT NOT NULL, echo TEXT NOT NULL,"
    " subscriber TEXT NOT NULL, views BLOB NOT NULL, jwk TEXT NOT NULL,"
    " methods INTEGER NOT NULL, problem TEXT NOT NULL, jws TEXT NOT NULL, serial BLOB NOT NULL)",
    "CREATE INDEX orders_by_account ON orders (account)",
    "CREATE INDEX orders_by_end ON orders (ends)",
    "CREATE INDEX orders_pending ON orders (account) WHERE state = 0",
    "CREATE INDEX orders_processing ON orders (number) WHERE state = 1",
    "CREATE TABLE authorizations (order_number INTEGER NOT NULL, place INTEGER NOT NULL,"
    " method INTEGER NOT NULL, state INTEGER NOT NULL, validated INTEGER NOT NULL,"
    " problem TEXT NOT NULL, sightings BLOB NOT NULL, PRIMARY KEY (order_number, place))",
    "CREATE INDEX authorizations_processing ON authorizations (order_number) WHERE state = 1",

    "CREATE TABLE issuers (hash BLOB PRIMARY KEY, pem TEXT NOT NULL)",
    "CREATE TABLE certificates (number INTEGER PRIMARY KEY, serial BLOB NOT NULL UNIQUE,"
    " root BLOB NOT NULL, order_id BLOB NOT NULL, account BLOB NOT NULL, names BLOB NOT NULL,"
    " profile TEXT NOT NULL, node_profile TEXT NOT NULL, valid_after INTEGER NOT NULL,"
    " valid_before INTEGER NOT NULL, stage INTEGER NOT NULL, due INTEGER NOT NULL,"
    " issuers BLOB NOT NULL, der BLOB NOT NULL)",
    "CREATE INDEX certificates_by_order ON certificates (order_id)",
    "CREATE INDEX certificates_by_due ON certificates (due)",
    "CREATE INDEX certificates_newest ON certificates (names) WHERE stage < 2",
    "CREATE INDEX certificates_late ON certificates (root) WHERE stage = 1",
    "CREATE TABLE unrenewed (profile TEXT PRIMARY KEY, count INTEGER NOT NULL) WITHOUT ROWID",
    "CREATE TRIGGER becomes_late AFTER UPDATE OF stage ON certificates"
    " WHEN new.stage = 1 AND old.stage != 1 BEGIN INSERT INTO unrenewed VALUES (new.profile, 1)"
    " ON CONFLICT (profile) DO UPDATE SET count = count + 1; END",
    "CREATE TRIGGER was_late AFTER UPDATE OF stage ON certificates"
    " WHEN old.stage = 1 AND new.stage != 1"
    " BEGIN UPDATE unrenewed SET count = count - 1 WHERE profile = old.profile; END",

    "CREATE TABLE revocations (number INTEGER PRIMARY KEY, root BLOB NOT NULL,"
    " serial BLOB NOT NULL, asked INTEGER NOT NULL, valid_before INTEGER NOT NULL,"
    " waits INTEGER NOT NULL, due INTEGER NOT NULL, lost_key BLOB, request BLOB NOT NULL,"
    " subscriber TEXT NOT NULL DEFAULT '', turn INTEGER NOT NULL DEFAULT 0, UNIQUE (root, serial))",
    "CREATE INDEX revocations_in_turn ON revocations (root, turn) WHERE waits = 1",
    "CREATE INDEX revocations_by_subscriber ON revocations (root, subscriber, turn) WHERE waits = "
    "1",
    "CREATE INDEX revocations_waiting ON revocations (root) WHERE waits = 1",
    "CREATE INDEX revocations_by_due ON revocations (due)",
    "CREATE INDEX revocations_by_key ON revocations (lost_key) WHERE lost_key IS NOT NULL",

    "PRAGMA user_version = 1",
};

// Releases that don't know these tables can still open the database.
constexpr const char* later_tables[] = {
    "CREATE TABLE IF NOT EXISTS urls (url TEXT PRIMARY KEY) WITHOUT ROWID",
    "CREATE TABLE IF NOT EXISTS key_changes (new_key BLOB PRIMARY KEY, jwk TEXT NOT NULL,"
    " jws TEXT NOT NULL)",
};

Account account_row(const sql::Query& row) {
  return {id_at(row, 0), row.text(1), row.text(2), row.integer(3) != 0, row.text(4)};
}

acme::KeyChange key_change_row(const sql::Query& row) { return {row.text(0), row.text(1)}; }

constexpr std::uint64_t order_retention_s = 86'400;  // after its end

OrderRow order_row(const sql::Query& row) {
  return {.id = id_at(row, 1),
          .account = id_at(row, 2),
          .order = row.blob(5),
          .profile = row.text(6),
          .identifiers = row.text(7),
          .echo = row.text(8),
          .subscriber = row.text(9),
          .views = row.blob(10),
          .methods = row.number<std::uint32_t>(12),
          .ends_s = row.number(3),
          .state = row.number<State>(4),
          .problem = row.text(13),
          .jwk = row.text(11),
          .jws = row.text(14),
          .serial = row.blob(15)};
}

AuthorizationRow authorization_row(const sql::Query& row) {
  return {.order = id_at(row, 0),
          .name_index = row.number<std::uint8_t>(2),
          .method = row.number<std::uint8_t>(3),
          .state = row.number<State>(4),
          .validated_s = row.number(5),
          .problem = row.text(6),
          .results = row.blob(7)};
}

CertificateRow certificate_row(const sql::Query& row) {
  return {.root = id_at(row, 2),
          .serial = row.blob(1),
          .order = id_at(row, 3),
          .account = id_at(row, 4),
          .names = id_at(row, 5),
          .profile = row.text(6),
          .node_profile = row.text(7),
          .valid_after_s = row.number(8),
          .valid_before_s = row.number(9),
          .der = row.blob(13),
          .issuers = row.text(14)};
}

RevocationRow revocation_row(const sql::Query& row) {
  return {.root = id_at(row, 1),
          .serial = row.blob(2),
          .request = row.blob(8),
          .requested_s = row.number(3),
          .valid_before_s = row.number(4),
          .lost_key = row.is_null(7) ? std::nullopt : std::optional(id_at(row, 7)),
          .subscriber = row.text(9)};
}

LateCertificate late_certificate(const sql::Query& row) {
  return {row.number(0), row.blob(1), row.number(2)};
}

}  // namespace

Result<std::unique_ptr<Store>> Store::open(const std::filesystem::path& folder, sql::Files& files) {
  const std::filesystem::path file = folder / database_file;
  QUORATE_TRY(std::unique_ptr<sql::Database> database, sql::Sqlite::open(file, files));
  std::unique_ptr<Store> opened(new Store(folder, std::move(database)));
  const std::uint64_t version =
      first_of(opened->rows(only_number, "PRAGMA user_version")).value_or(0);
  if (version > schema_version) {
    return fail(Code::configuration,
                file.string() + " was written by a later release; upgrade quorate-acme");
  }
  if (version == 0) {
    for (const char* statement : schema) opened->write(statement);
  }
  for (const char* statement : later_tables) opened->write(statement);
  QUORATE_CHECK(opened->commit());
  return opened;
}

bool Store::holds(const Status& status) {
  if (!status && !failure_) failure_ = status.error();
  return status.has_value();
}

Status Store::commit() {
  const std::vector<std::string> used_up = std::exchange(used_up_, {});
  if (std::optional<Error> failure = std::exchange(failure_, std::nullopt)) {
    if (database_->is_in_transaction()) database_->roll_back();
    return Unexpected(*std::move(failure));
  }
  if (database_->is_in_transaction()) QUORATE_CHECK(database_->commit());
  for (const std::string& id : used_up) erase_invitation(folder_, id);
  return Done{};
}

std::uint64_t Store::used_bytes() {
  const auto pragma = [this](const char* sql) {
    return first_of(rows(only_number, sql)).value_or(0);
  };
  const std::uint64_t pages = pragma("PRAGMA page_count");
  return (pages - pragma("PRAGMA freelist_count")) * pragma("PRAGMA page_size");
}

bool Store::sweep(std::uint64_t now_s) {
  const bool had_orders = sweep_orders(now_s);
  const bool had_certificates = sweep_certificates(now_s);
  const bool had_revocations = sweep_revocations(now_s);
  return had_orders || had_certificates || had_revocations;
}

std::optional<Account> Store::account(const Id& id) {
  return first_of(rows(account_row, "SELECT * FROM accounts WHERE id = ?1", id));
}

std::optional<Account> Store::account_by_key(const Id& thumbprint) {
  return first_of(rows(account_row,
                       "SELECT * FROM accounts"
                       " WHERE id = (SELECT account FROM account_keys WHERE thumbprint = ?1)",
                       thumbprint));
}

void Store::put(const Account& account, const Id& key) {
  write("INSERT OR REPLACE INTO accounts VALUES (?1, ?2, ?3, ?4, ?5)", account.id, account.jwk,
        account.contacts, account.is_deactivated, account.invitation);
  write("INSERT OR IGNORE INTO account_keys VALUES (?1, ?2)", key, account.id);
}

std::optional<acme::KeyChange> Store::change_to(const Id& key) {
  return first_of(rows(key_change_row, "SELECT jwk, jws FROM key_changes WHERE new_key = ?1", key));
}

void Store::add(const acme::KeyChange& change, const Id& new_key) {
  write("INSERT OR IGNORE INTO key_changes VALUES (?1, ?2, ?3)", new_key, change.jwk, change.jws);
}

bool Store::has_url(std::string_view url) {
  return !rows(only_number, "SELECT 1 FROM urls WHERE url = ?1", url).empty();
}

void Store::add_url(std::string_view url) {
  if (!has_url(url)) write("INSERT INTO urls VALUES (?1)", url);
}

std::uint64_t Store::uses_of(std::string_view invitation) {
  return first_of(rows(only_number, "SELECT uses FROM invitation_uses WHERE id = ?1", invitation))
      .value_or(0);
}

std::optional<Invitation> Store::invitation(std::string_view id, std::uint64_t now_s) {
  std::optional<Invitation> found = find_invitation(folder_, id);
  if (!found || now_s >= found->terms.until_s || uses_of(id) >= found->terms.uses) {
    return std::nullopt;
  }
  return found;
}

void Store::use(const Invitation& invitation) {
  write("INSERT INTO invitation_uses VALUES (?1, 1) ON CONFLICT (id) DO UPDATE SET uses = uses + 1",
        invitation.id);
  if (uses_of(invitation.id) >= invitation.terms.uses) used_up_.push_back(invitation.id);
}

void Store::erase_old_invitations(std::uint64_t now_s) {
  for (const std::string& id : invitation_ids(folder_)) {
    const std::optional<Invitation> found = find_invitation(folder_, id);
    if (!found) continue;
    if (now_s >= found->terms.until_s) {
      erase_invitation(folder_, id);
    } else if (uses_of(id) >= found->terms.uses) {
      used_up_.push_back(id);
    }
  }
}

std::optional<OrderRow> Store::order(const Id& id) {
  return first_of(rows(order_row, "SELECT * FROM orders WHERE id = ?1", id));
}

void Store::put(const OrderRow& order) {
  write(
      "INSERT INTO orders VALUES"
      " (NULL, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15)"
      " ON CONFLICT (id) DO UPDATE SET state = ?4, jwk = ?11, problem = ?13, jws = ?14, serial = "
      "?15",
      order.id, order.account, order.ends_s, order.state, order.order, order.profile,
      order.identifiers, order.echo, order.subscriber, order.views, order.jwk, order.methods,
      order.problem, order.jws, order.serial);
}

std::vector<Id> Store::orders_of(const Id& account, std::size_t max_rows, std::uint64_t now_s) {
  return rows(only_id,
              "SELECT id FROM (SELECT number, id, state, ends FROM orders WHERE account = ?1"
              " ORDER BY number DESC LIMIT ?2) WHERE state IN (1, 2) OR (state = 0 AND ends > ?3)"
              " ORDER BY number DESC",
              account, max_rows, now_s);
}

void Store::end_orders_of(const Id& account, const std::string& problem) {
  write(
      "UPDATE orders INDEXED BY orders_pending SET state = 3, problem = ?2"
      " WHERE account = ?1 AND state = 0",
      account, problem);
}

std::vector<Id> Store::processing_orders() {
  return rows(only_id,
              "SELECT id FROM orders INDEXED BY orders_processing WHERE state = 1 ORDER BY number");
}

std::vector<AuthorizationRow> Store::authorizations(const Id& order) {
  return rows(authorization_row,
              "SELECT o.id, a.* FROM orders o JOIN authorizations a ON a.order_number = o.number"
              " WHERE o.id = ?1 ORDER BY a.place",
              order);
}

void Store::put(const AuthorizationRow& authorization) {
  write(
      "INSERT OR REPLACE INTO authorizations"
      " SELECT number, ?2, ?3, ?4, ?5, ?6, ?7 FROM orders WHERE id = ?1",
      authorization.order, authorization.name_index, authorization.method, authorization.state,
      authorization.validated_s, authorization.problem, authorization.results);
}

std::vector<AuthorizationRow> Store::processing_authorizations() {
  return rows(authorization_row,
              "SELECT o.id, a.* FROM authorizations a INDEXED BY authorizations_processing"
              " CROSS JOIN orders o ON a.order_number = o.number WHERE a.state = 1"
              " ORDER BY a.order_number, a.place");
}

bool Store::sweep_orders(std::uint64_t now_s) {
  const std::vector<std::uint64_t> over =
      rows(only_number, "SELECT number FROM orders WHERE ends <= ?1 ORDER BY ends LIMIT ?2",
           now_s - std::min(now_s, order_retention_s), rows_per_sweep);
  for (const std::uint64_t number : over) {
    write("DELETE FROM authorizations WHERE order_number = ?1", number);
    write("DELETE FROM orders WHERE number = ?1", number);
  }
  return !over.empty();
}

std::optional<CertificateRow> Store::certificate(ByteView serial) {
  return first_of(rows(certificate_row,
                       "SELECT c.*, i.pem FROM certificates c JOIN issuers i ON i.hash = c.issuers"
                       " WHERE c.serial = ?1",
                       serial));
}

std::optional<CertificateRow> Store::certificate_of(const Id& order) {
  return first_of(rows(certificate_row,
                       "SELECT c.*, i.pem FROM certificates c JOIN issuers i ON i.hash = c.issuers"
                       " WHERE c.order_id = ?1",
                       order));
}

void Store::add(const CertificateRow& certificate) {
  if (!rows(only_number, "SELECT number FROM certificates WHERE serial = ?1", certificate.serial)
           .empty()) {
    return;
  }
  const Id issuers = encoding::sha256({bytes_of(certificate.issuers)});
  write("INSERT OR IGNORE INTO issuers VALUES (?1, ?2)", issuers, certificate.issuers);
  write("UPDATE certificates SET stage = 2, due = valid_before + ?2 WHERE names = ?1 AND stage < 2",
        certificate.names, certificate_kept_s);
  write(
      "INSERT INTO certificates VALUES"
      " (NULL, ?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, 0, ?9 - (?9 - ?8) / 6, ?10, ?11)",
      certificate.serial, certificate.root, certificate.order, certificate.account,
      certificate.names, certificate.profile, certificate.node_profile, certificate.valid_after_s,
      certificate.valid_before_s, issuers, certificate.der);
}

std::map<std::string, std::uint64_t> Store::unrenewed() {
  std::map<std::string, std::uint64_t> counts;
  select("SELECT * FROM unrenewed",
         [&](const sql::Query& row) { counts[row.text(0)] = row.number(1); });
  return counts;
}

std::vector<LateCertificate> Store::late_certificates(const Id& root, std::uint64_t after,
                                                      std::size_t max_rows) {
  return rows(late_certificate,
              "SELECT number, serial, valid_before FROM certificates INDEXED BY certificates_late"
              " WHERE root = ?1 AND stage = 1 AND number > ?2 ORDER BY number LIMIT ?3",
              root, after, max_rows);
}

void Store::expect_no_renewal(const Id& root, ByteView serial) {
  write(
      "UPDATE certificates SET stage = 2, due = valid_before + ?3 WHERE serial = ?2 AND root = ?1",
      root, serial, certificate_kept_s);
}

bool Store::sweep_certificates(std::uint64_t now_s) {
  const std::vector<std::uint64_t> due =
      rows(only_number, "SELECT number FROM certificates WHERE due <= ?1 ORDER BY due LIMIT ?2",
           now_s, rows_per_sweep);
  for (const std::uint64_t number : due) {
    write("DELETE FROM certificates WHERE number = ?1 AND stage = 2", number);
    write(
        "UPDATE certificates SET stage = stage + 1, due = valid_before + stage * ?2"
        " WHERE number = ?1",
        number, certificate_kept_s);
  }
  return !due.empty();
}

bool Store::has_revocation(const Id& root, ByteView serial) {
  return !rows(only_number, "SELECT number FROM revocations WHERE root = ?1 AND serial = ?2", root,
               serial)
              .empty();
}

bool Store::is_lost_key(const Id& key) {
  return !rows(only_number, "SELECT number FROM revocations WHERE lost_key = ?1 LIMIT 1", key)
              .empty();
}

// It gets the turn after its subscriber's last, or else the one that is being served.
void Store::add(const RevocationRow& revocation) {
  const auto after_own =
      first_of(rows(only_number,
                    "SELECT turn + 1 FROM revocations INDEXED BY revocations_by_subscriber"
                    " WHERE root = ?1 AND subscriber = ?2 AND waits = 1 ORDER BY turn DESC LIMIT 1",
                    revocation.root, revocation.subscriber));
  const auto served = first_of(rows(only_number,
                                    "SELECT turn FROM revocations INDEXED BY revocations_in_turn"
                                    " WHERE root = ?1 AND waits = 1 ORDER BY turn LIMIT 1",
                                    revocation.root));
  write("INSERT OR IGNORE INTO revocations VALUES (NULL, ?1, ?2, ?3, ?4, 1, ?4, ?5, ?6, ?7, ?8)",
        revocation.root, revocation.serial, revocation.requested_s, revocation.valid_before_s,
        revocation.lost_key, revocation.request, revocation.subscriber,
        after_own.value_or(served.value_or(0)));
  expect_no_renewal(revocation.root, revocation.serial);
}

std::vector<RevocationRow> Store::waiting_revocations(const Id& root, std::size_t max_rows) {
  return rows(revocation_row,
              "SELECT * FROM revocations INDEXED BY revocations_in_turn"
              " WHERE root = ?1 AND waits = 1 ORDER BY turn, number LIMIT ?2",
              root, max_rows);
}

std::optional<std::uint64_t> Store::oldest_revocation_s(const Id& root) {
  return first_of(rows(only_number,
                       "SELECT asked FROM revocations INDEXED BY revocations_waiting"
                       " WHERE root = ?1 AND waits = 1 ORDER BY number LIMIT 1",
                       root));
}

void Store::stop_waiting(const Id& root, ByteView serial) {
  write(
      "UPDATE revocations SET waits = 0, due = valid_before + ?3, request = x''"
      " WHERE root = ?1 AND serial = ?2",
      root, serial, certificate_kept_s);
}

bool Store::sweep_revocations(std::uint64_t now_s) {
  const std::vector<RevocationRow> due =
      rows(revocation_row, "SELECT * FROM revocations WHERE due <= ?1 ORDER BY due LIMIT ?2", now_s,
           rows_per_sweep);
  for (const RevocationRow& revocation : due) {
    write("DELETE FROM revocations WHERE root = ?1 AND serial = ?2 AND waits = 0", revocation.root,
          revocation.serial);
    stop_waiting(revocation.root, revocation.serial);
  }
  return !due.empty();
}

}  // namespace quorate::front_end
