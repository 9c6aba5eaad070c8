#include "sim/scenarios/replicas/connection.h"

#include <algorithm>

#include "crypto/base/invariant.h"
#include "platform/sql/sqlite.h"

namespace quorate::sim::replicated {
namespace {

Unexpected<Error> connection_lost() {
  return fail(Code::io, "the connection to the database's server is lost");
}

// Of a statement that has changed rows.
std::string table_written_by(std::string_view sql) {
  std::size_t first = std::string_view::npos;
  std::size_t begin = 0;
  for (const std::string_view words : {"INTO ", "UPDATE ", "DELETE FROM "}) {
    if (const std::size_t found = sql.find(words); found < first) {
      first = found;
      begin = found + words.size();
    }
  }
  QUORATE_INVARIANT(first != std::string_view::npos);
  return std::string(sql.substr(begin, sql.find_first_of(" (\n", begin) - begin));
}

}  // namespace

// It outlives a lost connection, and then fails.
class Connection::Prepared final : public sql::Statement {
 public:
  Prepared(Connection& connection, std::string_view sql, std::optional<sql::Query> query)
      : connection_(connection),
        writing_sql_(sql.starts_with("SELECT") ? std::string_view() : sql),
        query_(std::move(query)) {}

  bool has_row() const { return has_row_; }
  void drop() { query_.reset(); }

  void bind_blob(int parameter, ByteView blob, BindMode /*keeping*/) override {
    if (query_) query_->bind(parameter, blob);
  }
  void bind_text(int parameter, std::string_view text) override {
    if (query_) query_->bind(parameter, text);
  }
  void bind_integer(int parameter, std::int64_t integer) override {
    if (query_) query_->bind(parameter, integer);
  }
  void bind_null(int parameter) override {
    if (query_) query_->bind_null(parameter);
  }

  Result<bool> step() override {
    Result<bool> stepped = send([&] { return query_->step(); });
    has_row_ = stepped.value_or(false);
    return stepped;
  }
  Status run() override {
    Status ran = send([&] { return query_->run(); });
    return connection_.is_in_transaction() ? Status(Done{}) : ran;
  }
  Result<std::uint64_t> run_and_count() override {
    return send([&] { return query_->run_and_count(); });
  }
  void reset() override {
    // SQLite counts the rows of a DELETE … RETURNING when that ends, which may be here.
    const std::uint64_t before = rows_changed();
    if (query_) query_->reset();
    has_row_ = false;
    note_changes_since(before);
  }

  ByteView view(int column) const override { return query_ ? query_->view(column) : ByteView(); }
  std::int64_t integer(int column) const override { return query_ ? query_->integer(column) : 0; }
  bool is_null(int column) const override { return !query_ || query_->is_null(column); }

  void release() override {
    reset();
    auto& all = connection_.statements_;
    all.erase(std::ranges::find_if(all, [this](const auto& one) { return one.get() == this; }));
  }

 private:
  template <typename Call>
  std::invoke_result_t<Call> send(Call call) {
    connection_.reach(Point::statement);
    QUORATE_CHECK(connection_.check_usable());
    if (!query_) return connection_lost();
    const std::uint64_t before = rows_changed();
    auto result = call();
    note_changes_since(before);
    if (!result && connection_.has_transaction_) connection_.failure_ = result.error();
    return result;
  }
  std::uint64_t rows_changed() const {
    if (writing_sql_.empty() || connection_.instance_ == nullptr) return 0;
    return connection_.instance_->file_->total_changes();
  }
  void note_changes_since(std::uint64_t before) {
    const std::uint64_t rows = rows_changed() - before;
    if (rows > 0) connection_.note_changes(writing_sql_, rows);
  }

  Connection& connection_;
  std::string writing_sql_;  // empty: it only reads
  std::optional<sql::Query> query_;
  bool has_row_ = false;
};

Connection::Connection(Wiring wiring) : wiring_(std::move(wiring)) {}

Connection::~Connection() { cut(); }

void Connection::cut() {
  if (instance_ == nullptr) return;
  // One that has a row belongs to a process that is dying, and ends before anything else happens.
  for (const auto& statement : statements_) {
    if (!statement->has_row()) statement->drop();
  }
  roll_back_transaction();
  if (has_lock()) instance_->holder_ = nullptr;
  std::erase(instance_->connections_, this);
  instance_ = nullptr;
}

void Connection::reach(Point point) {
  const bool has_row = std::ranges::any_of(statements_, &Prepared::has_row);
  if (wiring_.at && !has_row && !wiring_.disk.is_down()) wiring_.at(point);
  if (wiring_.disk.is_down()) cut();
}

std::optional<std::uint64_t> Connection::idle_ms() const {
  return has_lock() ? std::optional(idle_ms_) : std::nullopt;
}

Status Connection::check_usable() {
  if (wiring_.disk.is_down()) cut();
  if (instance_ == nullptr) return connection_lost();
  if (failure_) return Unexpected(*failure_);
  return Done{};
}

void Connection::note_changes(const std::string& sql, std::uint64_t rows) {
  changes_ += rows;
  const std::string& table = *changed_.insert(table_written_by(sql)).first;
  if (has_lock() && has_transaction_) return;
  instance_->oracle_.violate("P24", "the table " + table + " is changed without " +
                                        (has_lock() ? "a transaction" : "the lock"));
}

Result<sql::Query> Connection::query(const char* sql) {
  std::optional<sql::Query> prepared;
  if (instance_ != nullptr) {
    QUORATE_TRY(sql::Query made, instance_->file_->query(sql));
    prepared.emplace(std::move(made));
  }
  return sql::Query(
      *statements_.emplace_back(std::make_unique<Prepared>(*this, sql, std::move(prepared))));
}

Result<std::uint64_t> Connection::size_bytes() {
  QUORATE_CHECK(check_usable());
  return instance_->file_->size_bytes();
}

Status Connection::connect() {
  if (wiring_.disk.is_down()) cut();
  if (instance_ != nullptr) return Done{};
  Instance& instance = wiring_.route();
  if (wiring_.disk.is_down() || !instance.is_up_)
    return fail(Code::io, "the database's server can't be reached");
  instance_ = &instance;
  instance.connections_.push_back(this);
  ++connections_;
  return Done{};
}

Result<sql::Server::Locked> Connection::lock(const Timeouts& timeouts) {
  QUORATE_INVARIANT(!is_in_transaction() && !has_lock());
  reach(Point::lock);
  QUORATE_CHECK(connect());
  if (instance_->holder_ != nullptr)
    return fail(Code::busy, "another replica keeps the database's lock");
  instance_->holder_ = this;
  idle_ms_ = timeouts.idle_ms;
  const std::string run_name = instance_->name_ + "/" + std::to_string(instance_->starts_);
  return Locked{connections_, Bytes(run_name.begin(), run_name.end()), wiring_.server_ms()};
}

void Connection::unlock() {
  QUORATE_INVARIANT(!has_transaction_);
  if (has_lock()) instance_->holder_ = nullptr;
}

Status Connection::check_lock() {
  reach(Point::statement);
  QUORATE_CHECK(check_usable());
  if (!has_lock()) return fail(Code::io, "this replica does not have the database's lock");
  return Done{};
}

Result<std::set<std::string>> Connection::changed_tables() {
  QUORATE_CHECK(check_usable());
  return changed_;
}

Status Connection::read_snapshot() {
  return fail(Code::io, "the simulated server has no snapshots for readers");
}

// BEGIN costs no round trip, so a lost connection shows later.
Status Connection::begin_transaction() {
  changed_.clear();
  if (!check_usable()) return Done{};
  if (!has_lock()) {
    instance_->oracle_.violate("P24", "a transaction begins without the lock");
    return fail(Code::io, "this replica does not have the database's lock");
  }
  QUORATE_CHECK(instance_->file_->begin());
  has_transaction_ = true;
  return Done{};
}

Status Connection::commit_transaction() {
  reach(Point::commit);
  if (Status usable = check_usable(); !usable) {
    roll_back_transaction();
    return usable;
  }
  has_transaction_ = false;
  QUORATE_CHECK(instance_->file_->commit());
  if (changed_.contains("leaf")) instance_->follow_ledger();
  if (instance_->is_standby_away_)
    return fail(Code::io, "the wait for the database's standby was cancelled");
  instance_->standby_.reset();
  reach(Point::committed);
  QUORATE_CHECK(check_usable());
  reach(Point::confirmed);
  return Done{};
}

void Connection::roll_back_transaction() {
  if (std::exchange(has_transaction_, false)) instance_->file_->roll_back();
  failure_.reset();
}

Instance::Instance(Seed seed, std::string name, const Copy& copy, Oracle& oracle)
    : name_(std::move(name)), oracle_(oracle), disk_(name_, seed), ledger_(copy.ledger) {
  disk_.restore(copy.disk);
  file_ = sql::Sqlite::open(database_file, disk_).value();
  follow_ledger();
}

Instance::~Instance() {
  stop();
  disk_.stop();
}

void Instance::stop() {
  while (!connections_.empty()) connections_.back()->cut();
  is_up_ = false;
}

void Instance::start() {
  if (!std::exchange(is_up_, true)) ++starts_;
}

void Instance::lose_standby() {
  standby_ = standby();
  is_standby_away_ = true;
}

void Instance::follow_ledger() {
  sql::Query query =
      file_->query("SELECT data FROM leaf WHERE number >= ?1 ORDER BY number").value();
  query.bind(1, static_cast<std::int64_t>(ledger_.size()));
  while (query.step().value()) {
    const ledger::Tree before = ledger_.tree();
    ledger_.add(ledger::leaf_hash(query.view(0)));
    oracle_.committed(before, ledger_.tree());
  }
}

}  // namespace quorate::sim::replicated
