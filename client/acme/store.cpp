#include "client/acme/store.h"

#include "client/acme/sql.h"
#include "platform/sql/sqlite.h"

namespace quorate::front_end {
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

}  // namespace

Result<std::unique_ptr<Store>> Store::open(const std::filesystem::path& folder,
                                           store::Files& files) {
  const std::filesystem::path file = folder / database_file;
  QUORATE_TRY(std::unique_ptr<store::Database> database, store::Sqlite::open(file, files));
  std::unique_ptr<Store> opened(new Store(folder, std::move(database)));
  const std::uint64_t version =
      first_of(opened->rows(only_number, "PRAGMA user_version")).value_or(0);
  if (version > schema_version) {
    return fail(Code::configuration, file.string() + " was written by a later release");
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

}  // namespace quorate::front_end
