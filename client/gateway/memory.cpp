#include "client/gateway/memory.h"

#include <algorithm>
#include <utility>

#include "crypto/base/invariant.h"
#include "platform/sql/sqlite.h"

namespace quorate::gateway {

using sql::Query;

namespace {

constexpr std::int64_t version = 1;

// Names in the table `fact`.
constexpr std::string_view forgotten = "used_until";
constexpr std::string_view restored = "forgotten_until";
constexpr std::string_view latest = "latest";

// The latest time that SQLite's integers and ours have in common.
std::int64_t as_integer(std::uint64_t value) {
  constexpr std::uint64_t max_value = std::uint64_t{1} << 62;
  return static_cast<std::int64_t>(std::min(value, max_value));
}

constexpr const char* tables[] = {
    "CREATE TABLE fact (name TEXT PRIMARY KEY, value INTEGER NOT NULL) WITHOUT ROWID, STRICT",
    "CREATE TABLE used (jti TEXT PRIMARY KEY, until INTEGER NOT NULL) WITHOUT ROWID, STRICT",
    "CREATE INDEX used_until ON used (until)",
    "CREATE TABLE session (secret BLOB PRIMARY KEY, envelope TEXT NOT NULL, key_kind INTEGER NOT"
    " NULL, thumbprint TEXT NOT NULL, proof INTEGER NOT NULL, until INTEGER NOT NULL) WITHOUT"
    " ROWID, STRICT",
    "CREATE INDEX session_until ON session (until)",
    // A serial has 64 bits, which SQLite's integers keep with a sign.
    "CREATE TABLE certificate (ca TEXT NOT NULL, serial INTEGER NOT NULL, envelope TEXT NOT NULL,"
    " until INTEGER NOT NULL, PRIMARY KEY (ca, serial)) WITHOUT ROWID, STRICT",
    "CREATE INDEX certificate_until ON certificate (until)",
    "CREATE TABLE trust (id INTEGER PRIMARY KEY, kind INTEGER NOT NULL, envelope TEXT NOT NULL)"
    " STRICT",
    "PRAGMA user_version = 1",
};

// Earlier releases pass over these, so the version stays.
constexpr const char* later_tables[] = {
    "CREATE TABLE deposit (key TEXT NOT NULL, resource TEXT NOT NULL, envelope TEXT NOT NULL, "
    "until INTEGER NOT NULL, PRIMARY KEY (key, resource)) STRICT",
    "CREATE INDEX deposit_until ON deposit (until)",
    // `expires` is the statement's end, and `until` is earlier once the cookie is replaced.
    "CREATE TABLE browser (id INTEGER PRIMARY KEY, cookie TEXT NOT NULL, site TEXT NOT NULL, "
    "identity TEXT NOT NULL, person TEXT NOT NULL, resources TEXT NOT NULL, actions TEXT NOT NULL, "
    "thumbprint TEXT NOT NULL, expires INTEGER NOT NULL, renews INTEGER NOT NULL, until INTEGER "
    "NOT NULL, envelope TEXT NOT NULL, profile TEXT NOT NULL) STRICT",
    "CREATE INDEX browser_cookie ON browser (cookie)",
    "CREATE INDEX browser_identity ON browser (identity)",
    "CREATE INDEX browser_until ON browser (until)",
};

}  // namespace

Result<std::unique_ptr<Memory>> Memory::open(const std::filesystem::path& file, sql::Files& files) {
  QUORATE_TRY(std::unique_ptr<sql::Database> database, sql::Sqlite::open(file, files));
  std::unique_ptr<Memory> memory(new Memory(std::move(database)));
  QUORATE_TRY(const std::int64_t found,
              memory->database_->value_or(std::int64_t{0}, "PRAGMA user_version"));
  if (found == 0) {
    QUORATE_CHECK(memory->create_tables(tables));
  } else if (found != version) {
    return fail(Code::io, file.string() +
                              " was written by another version of this program: its format is " +
                              std::to_string(found) + ", and this release reads format " +
                              std::to_string(version) + "; run the release that wrote it");
  }
  QUORATE_TRY(const bool is_current,
              memory->database_->has_row("SELECT 1 FROM sqlite_schema WHERE name = 'browser'"));
  if (!is_current) QUORATE_CHECK(memory->create_tables(later_tables));
  QUORATE_TRY(memory->forgotten_until_s_, memory->fact(forgotten));
  QUORATE_TRY(memory->restored_until_s_, memory->fact(restored));
  QUORATE_TRY(memory->latest_s_, memory->fact(latest));
  return memory;
}

Status Memory::create_tables(std::span<const char* const> statements) {
  QUORATE_CHECK(database_->begin());
  for (const char* sql : statements) QUORATE_CHECK(database_->run(sql));
  return database_->commit();
}

Result<std::uint64_t> Memory::fact(std::string_view name) {
  return database_->value_or(std::uint64_t{0}, "SELECT value FROM fact WHERE name = ?1", name);
}

Status Memory::put_fact(std::string_view name, std::uint64_t value) {
  return database_->run(
      "INSERT INTO fact VALUES (?1, ?2) ON CONFLICT DO UPDATE SET value = excluded.value", name,
      as_integer(value));
}

Status Memory::begin(std::uint64_t now_s) {
  QUORATE_INVARIANT(!is_in_batch_);
  QUORATE_CHECK(database_->recover());
  is_in_batch_ = true;
  now_s_ = now_s;
  if (now_s >= latest_s_) return Done{};
  Status stepped = step_back();
  if (!stepped) roll_back();
  return stepped;
}

// Else a session that is over would begin again.
Status Memory::step_back() {
  QUORATE_CHECK(database_->begin());
  QUORATE_CHECK(end_sessions(latest_s_));
  return put_fact(latest, now_s_);
}

Status Memory::end_sessions(std::uint64_t over_s) {
  for (const char* sql :
       {"DELETE FROM session WHERE until <= ?1", "DELETE FROM certificate WHERE until <= ?1",
        "DELETE FROM deposit WHERE until <= ?1", "DELETE FROM browser WHERE until <= ?1"}) {
    QUORATE_CHECK(database_->run(sql, as_integer(over_s)));
  }
  return Done{};
}

// Most batches write nothing, and need no sync.
Status Memory::write() {
  QUORATE_INVARIANT(is_in_batch_);
  if (!database_->is_in_transaction()) QUORATE_CHECK(database_->begin());
  const bool is_due = now_s_ < forgot_at_s_ || now_s_ - forgot_at_s_ >= forget_every_s;
  return is_due ? forget() : Done{};
}

Status Memory::forget() {
  QUORATE_CHECK(forget_used());
  QUORATE_CHECK(end_sessions(now_s_));
  QUORATE_CHECK(put_fact(latest, now_s_));
  forgot_at_s_ = now_s_;
  return Done{};
}

// What has expired can be forgotten once it is written down that it was.
Status Memory::forget_used() {
  QUORATE_TRY(const auto last_s,
              database_->value<std::uint64_t>("SELECT max(until) FROM used WHERE until < ?1",
                                              as_integer(now_s_)));
  if (!last_s) return Done{};
  // What was forgotten by a clock far ahead may have been later.
  forgotten_until_s_ = std::max(forgotten_until_s_, *last_s + 1);
  QUORATE_CHECK(put_fact(forgotten, forgotten_until_s_));
  return database_->run("DELETE FROM used WHERE until < ?1", as_integer(now_s_));
}

Status Memory::commit() {
  QUORATE_INVARIANT(is_in_batch_);
  is_in_batch_ = false;
  Status committed = Done{};
  if (database_->is_in_transaction()) committed = database_->commit();
  if (committed) {
    latest_s_ = now_s_;
  } else {
    restore();
  }
  return committed;
}

void Memory::roll_back() {
  if (!std::exchange(is_in_batch_, false)) return;
  if (database_->is_in_transaction()) database_->roll_back();
  restore();
}

// What forget() noted may not be on the disk: read it again.
void Memory::restore() {
  forgot_at_s_ = 0;
  latest_s_ = std::max(latest_s_, now_s_);
  // Where even this fails, the larger time stands: then more is refused, and nothing let in.
  if (const auto until = fact(forgotten)) forgotten_until_s_ = *until;
}

Result<Memory::Answer> Memory::remember(const std::string& jti, std::uint64_t until_s) {
  QUORATE_CHECK(write());
  if (until_s < std::max(forgotten_until_s_, restored_until_s_)) return Answer::forgotten;
  QUORATE_TRY(const bool is_there, database_->has_row("SELECT 1 FROM used WHERE jti = ?1", jti));
  if (is_there) return Answer::seen;
  QUORATE_CHECK(database_->run("INSERT INTO used VALUES (?1, ?2)", jti, as_integer(until_s)));
  return Answer::fresh;
}

Status Memory::keep(const encoding::Hash& secret, const StoredSession& session) {
  QUORATE_CHECK(write());
  return database_->run("INSERT INTO session VALUES (?1, ?2, ?3, ?4, ?5, ?6)", secret,
                        session.envelope, session.key.kind, session.key.thumbprint, session.proof,
                        as_integer(session.expires_s));
}

Result<std::optional<StoredSession>> Memory::session(const encoding::Hash& secret) {
  using Kind = statement::AccessPayload::Confirmation;
  QUORATE_TRY(
      Query find,
      database_->select(
          "SELECT envelope, key_kind, thumbprint, proof, until FROM session WHERE secret = ?1",
          secret));
  QUORATE_TRY(const bool is_there, find.step());
  if (!is_there) return std::optional<StoredSession>{};
  StoredSession session;
  session.envelope = find.text(0);
  session.key = {static_cast<Kind>(find.integer(1)), find.text(2)};
  session.proof = static_cast<StoredSession::Proof>(find.integer(3));
  session.expires_s = find.number(4);
  return std::optional(std::move(session));
}

Status Memory::keep_deposit(const std::string& key, const std::string& resource,
                            const std::string& envelope, std::uint64_t expires_s) {
  QUORATE_CHECK(write());
  return database_->run(
      "INSERT INTO deposit VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO UPDATE SET envelope = "
      "excluded.envelope, until = excluded.until WHERE excluded.until >= until",
      key, resource, envelope, as_integer(expires_s));
}

Result<std::optional<std::string>> Memory::deposit(const std::string& key,
                                                   const std::string& resource) {
  return database_->value<std::string>(
      "SELECT envelope FROM deposit WHERE key = ?1 ORDER BY resource = ?2 DESC LIMIT 1", key,
      resource);
}

Result<std::optional<std::string>> Memory::of_certificate(const std::string& ca,
                                                          std::uint64_t serial) {
  return database_->value<std::string>(
      "SELECT envelope FROM certificate WHERE ca = ?1 AND serial = ?2", ca, serial);
}

Status Memory::keep(Trust kind, const std::vector<std::string>& envelopes) {
  QUORATE_INVARIANT(!is_in_batch_);
  if (envelopes.empty()) return Done{};
  const auto write_all = [&]() -> Status {
    for (const std::string& envelope : envelopes) {
      QUORATE_CHECK(
          database_->run("INSERT INTO trust (kind, envelope) VALUES (?1, ?2)", kind, envelope));
    }
    return Done{};
  };
  QUORATE_CHECK(database_->begin());
  if (Status written = write_all(); !written) {
    database_->roll_back();
    return written;
  }
  return database_->commit();
}

Result<std::vector<std::string>> Memory::kept(Trust kind) {
  return database_->all(sql::row_of<std::string>,
                        "SELECT envelope FROM trust WHERE kind = ?1 ORDER BY id", kind);
}

Status Memory::forget_until(std::uint64_t until_s) {
  QUORATE_INVARIANT(!is_in_batch_);
  QUORATE_CHECK(database_->begin());
  Status written = put_fact(restored, until_s);
  if (written) written = database_->run("DELETE FROM browser");
  if (!written) {
    database_->roll_back();
    return written;
  }
  QUORATE_CHECK(database_->commit());
  restored_until_s_ = until_s;
  return Done{};
}

}  // namespace quorate::gateway
