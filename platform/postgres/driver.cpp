#include "platform/postgres/driver.h"

#include <algorithm>

#include "crypto/base/invariant.h"

namespace quorate::postgres {
namespace {

constexpr std::size_t max_pending_bytes = std::size_t{2} << 20;
constexpr std::uint64_t silence_in_snapshot_ms = 3'600'000;

Unexpected<Error> only_a_snapshot() {
  return fail(Code::io,
              "internal error: this connection reads a snapshot of the database, and can't write; "
              "please report this");
}

}  // namespace

Result<std::unique_ptr<sql::Database>> open(Settings settings) {
  QUORATE_TRY(Url url, Url::parse(settings.url));
  return std::unique_ptr<sql::Database>(
      std::make_unique<Driver>(std::move(settings), std::move(url)));
}

Status Driver::connect() {
  if (is_connected()) return Done{};
  // Whoever began these would go on as if nothing had happened.
  if (lock_ || is_in_transaction()) return check_usable();
  if (std::chrono::steady_clock::now() < next_try_) return Unexpected(absence_);
  Result<std::unique_ptr<Connection>> session = start_session(url_, settings_);
  if (!session) return pause(session.error());
  connection_ = std::move(*session);
  ++connections_;
  is_snapshot_ = false;
  return Done{};
}

void Driver::close(const Error& reason) {
  absence_ = reason;
  connection_.reset();
}

Unexpected<Error> Driver::pause(const Error& reason) {
  close(reason);
  next_try_ = std::chrono::steady_clock::now() + std::chrono::seconds(1);
  return Unexpected(absence_);
}

Result<sql::Server::Locked> Driver::lock(const Timeouts& timeouts) {
  QUORATE_INVARIANT(!lock_ && !is_in_transaction());
  if (is_connected() && is_snapshot_) return only_a_snapshot();
  for (;;) {
    const bool is_old = is_connected();
    QUORATE_CHECK(connect());
    Result<Locked> locked = take_lock(*connection_, timeouts, settings_.silence_ms);
    if (locked) {
      locked->connection = connections_;
      lock_ = timeouts;
      return locked;
    }
    if (locked.error().code == Code::busy) return locked;
    if (!is_old) return pause(locked.error());
    // The server may have been started again, or another of the URL's hosts has taken its place.
    close(locked.error());
  }
}

void Driver::unlock() {
  QUORATE_INVARIANT(!is_in_transaction());
  if (std::exchange(lock_, std::nullopt) && is_connected()) give_lock_back(*connection_);
}

// The lock lasts as long as the session does. A Sync alone is answered in a failed transaction too.
// Outside of one the settings are checked as well: the server may have been reloaded since lock().
Status Driver::check_lock() {
  if (!lock_)
    return fail(Code::io,
                "this process does not hold the lock on the node's PostgreSQL database; this is a "
                "bug, please report it");
  if (!is_connected()) return check_usable();
  const auto check = [&]() -> Status {
    if (!is_in_transaction()) return check_session(*connection_, settings_.silence_ms);
    QUORATE_CHECK(connection_->exchange({}, settings_.silence_ms));
    return Done{};
  };
  const Status checked = check();
  if (checked) return Done{};
  close(checked.error());
  return fail(Code::io, checked.error().message);
}

Status Driver::read_snapshot() {
  QUORATE_INVARIANT(!lock_ && !is_in_transaction());
  QUORATE_CHECK(check_usable());
  if (is_snapshot_) return Done{};
  pending_.add_last(Command("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY"));
  pending_.add_last(Command("SELECT 1"));  // the first query takes the snapshot
  const Status sent = send_all();
  if (!sent) close(sent.error());
  is_snapshot_ = sent.has_value();
  return sent;
}

std::uint64_t Driver::silence_ms() const {
  if (is_snapshot_) return silence_in_snapshot_ms;
  return std::max(settings_.silence_ms, lock_ ? lock_->idle_ms : 0);
}

Status Driver::check_usable() const {
  if (failure_) return Unexpected(*failure_);
  if (is_connected()) return Done{};
  return fail(Code::io, connection_ ? connection_->loss().message : absence_.message);
}

Result<sql::Query> Driver::query(const char* sql) {
  QUORATE_CHECK(check_usable());
  auto known = texts_.find(std::string_view(sql));
  if (known == texts_.end()) known = texts_.try_emplace(sql, *this, sql).first;
  return known->second.use();
}

Status Driver::admit(const SqlText& text) {
  QUORATE_CHECK(check_usable());
  if (is_snapshot_ && (text.is_definition || !text.targets.empty())) return only_a_snapshot();
  if (text.always_changes && is_in_transaction()) {
    for (const std::string& table : text.targets) changed_.insert(table);
  }
  return Done{};
}

Result<Rows> Driver::call(const SqlText& text, std::span<const Parameter> parameters) {
  QUORATE_CHECK(admit(text));
  pending_.add(text, parameters);
  QUORATE_TRY(Rows rows, round_trip());
  const bool has_committed = !is_in_transaction() && (text.is_definition || !text.targets.empty());
  if (has_committed) QUORATE_CHECK(check_no_warning());
  return rows;
}

Status Driver::send_statement(const SqlText& text, std::span<const Parameter> parameters) {
  if (!is_in_transaction()) {
    QUORATE_CHECK(call(text, parameters));
    return Done{};
  }
  QUORATE_CHECK(admit(text));
  pending_.add_or_hold(text, parameters);
  return pending_.size_bytes() < max_pending_bytes ? Status(Done{}) : send_all();
}

Result<Rows> Driver::round_trip() {
  const std::vector<Command> commands = pending_.take();
  if (commands.empty()) return Rows();
  Result<std::vector<Rows>> answers = connection_->exchange(commands, silence_ms());
  if (!answers) {
    if (is_in_transaction()) failure_ = answers.error();
    return Unexpected(std::move(answers).error());
  }
  for (std::size_t i = 0; i < commands.size(); ++i) {
    const std::uint64_t rows = (*answers)[i].changed();
    total_changes_ += rows;
    if (rows > 0 && is_in_transaction() && !commands[i].target.empty())
      changed_.insert(commands[i].target);
  }
  return std::move(answers->back());
}

Status Driver::send_all() {
  QUORATE_CHECK(check_usable());
  pending_.release_all();
  QUORATE_CHECK(round_trip());
  return Done{};
}

Status Driver::check_no_warning() const {
  if (connection_->warning().empty()) return Done{};
  return fail(Code::io, "PostgreSQL at " + connection_->server_address() + " committed with a " +
                            connection_->warning() +
                            ". A failover could lose that commit, so it counts as failed: check "
                            "the server and its standby");
}

Status Driver::begin_transaction() {
  QUORATE_CHECK(check_usable());
  if (is_snapshot_) return only_a_snapshot();
  if (is_in_transaction())
    return fail(Code::io,
                "internal error: a transaction is open already on this PostgreSQL connection; "
                "please report this");
  pending_.add_last(Command("BEGIN"));
  return Done{};
}

Status Driver::commit_transaction() {
  if (!is_in_transaction())
    return fail(
        Code::io,
        "can't commit to PostgreSQL: no transaction is open; this is a bug, please report it");
  const auto commit = [&]() -> Status {
    QUORATE_CHECK(check_usable());
    pending_.add_last(Command("COMMIT"));
    QUORATE_TRY(const Rows answer, round_trip());
    if (answer.tag() != "COMMIT")
      return fail(Code::io,
                  "can't commit to the node's database: PostgreSQL rolled the transaction back, "
                  "since an earlier statement in it had failed");
    return check_no_warning();
  };
  Status committed = commit();
  roll_back_transaction();  // whatever is left of it
  return committed;
}

void Driver::roll_back_transaction() {
  pending_ = {};
  failure_.reset();
  changed_.clear();
  if (is_connected() && !is_snapshot_ && connection_->is_in_transaction())
    connection_->post(Command("ROLLBACK"));
}

Result<std::set<std::string>> Driver::changed_tables() {
  QUORATE_CHECK(check_usable());
  if (!std::ranges::includes(changed_, pending_.perhaps_changed())) QUORATE_CHECK(send_all());
  return changed_;
}

std::uint64_t Driver::total_changes() {
  // A failure shows at the transaction's next statement.
  if (!pending_.perhaps_changed().empty()) (void)send_all();
  return total_changes_;
}

Result<std::uint64_t> Driver::size_bytes() {
  QUORATE_CHECK(send_all());
  QUORATE_TRY(sql::Query size,
              query("SELECT sum(pg_total_relation_size(oid)) FROM pg_catalog.pg_class"
                    " WHERE relkind = 'r' AND relnamespace <> 'pg_catalog'::regnamespace"
                    " AND pg_table_is_visible(oid)"));
  QUORATE_CHECK(size.step());
  return static_cast<std::uint64_t>(size.integer(0));
}

}  // namespace quorate::postgres
