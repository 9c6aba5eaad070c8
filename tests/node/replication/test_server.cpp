#include "tests/node/replication/test_server.h"

#include <gtest/gtest.h>

#include <optional>

namespace quorate::testing {
namespace {

std::optional<std::string> table_written_by(std::string_view sql) {
  for (const std::string_view verb : {"INSERT INTO ", "UPDATE ", "DELETE FROM "}) {
    if (!sql.starts_with(verb)) continue;
    sql.remove_prefix(verb.size());
    return std::string(sql.substr(0, sql.find(' ')));
  }
  return std::nullopt;
}

Unexpected<Error> connection_is_lost() { return fail(Code::io, "the connection is lost"); }

}  // namespace

TestServer::TestServer(std::filesystem::path file, const std::uint64_t& time_ms)
    : file_(std::move(file)), time_ms_(time_ms), sqlite_(sql::Sqlite::open(file_).value()) {
  append(run_, bytes_of(file_.filename().string()));
}

std::unique_ptr<TestServer> TestServer::copy_to(const std::filesystem::path& file) {
  sqlite_.reset();  // which empties the log into the file
  std::filesystem::copy_file(file_, file);
  sqlite_ = sql::Sqlite::open(file_).value();
  return std::make_unique<TestServer>(file, time_ms_);
}

std::unique_ptr<TestServer> TestServer::snapshot_to(const std::filesystem::path& file) {
  std::unique_ptr<TestServer> copy = copy_to(file);
  copy->run_ = run_;
  return copy;
}

void TestServer::restart() {
  cut_off();
  run_.push_back('+');
  let_in();
}

void TestServer::cut_off() {
  ++cuts_;
  holder_ = nullptr;
  is_reachable_ = false;
}

void TestConnection::lead_to(TestServer& other) {
  disconnect();
  at_ = &other;
}

void TestConnection::disconnect() {
  unlock();
  has_connected_ = false;
}

void TestConnection::fail_commit(Failed fate, int good) {
  fate_ = fate;
  failing_commit_ = commits_ + good + 1;
}

Result<sql::Query> TestConnection::query(const char* sql) {
  if (!is_connected()) return connection_is_lost();
  statements_.emplace_back(sql);
  if (const auto table = table_written_by(sql)) {
    EXPECT_TRUE(is_in_transaction() && at_->holder_ == this) << "without the lock: " << sql;
    changed_.insert(*table);
  }
  return at_->database().query(sql);
}

Status TestConnection::connect() {
  if (is_connected()) return Done{};
  if (!at_->is_reachable_) return fail(Code::io, "the server can't be reached");
  has_connected_ = true;
  cuts_seen_ = at_->cuts_;
  ++connections_;
  return Done{};
}

Result<sql::Server::Locked> TestConnection::lock(const Timeouts& patience) {
  EXPECT_NE(at_->holder_, this);
  patience_ = patience;
  QUORATE_CHECK(connect());
  if (at_->is_locked()) return fail(Code::busy, "another process keeps the lock");
  at_->holder_ = this;
  return Locked{connections_, at_->run_, at_->time_ms_};
}

void TestConnection::unlock() {
  if (at_->holder_ == this) at_->holder_ = nullptr;
}

Status TestConnection::check_lock() {
  if (at_->holder_ != this) return connection_is_lost();
  return Done{};
}

Status TestConnection::begin_transaction() {
  if (!is_connected()) return connection_is_lost();
  changed_.clear();
  return at_->database().begin();
}

Status TestConnection::commit_transaction() {
  const bool fails = ++commits_ == failing_commit_;
  if (!is_connected() || (fails && fate_ == Failed::lost)) {
    roll_back_transaction();
    disconnect();
    return connection_is_lost();
  }
  QUORATE_CHECK(at_->database().commit());
  if (fails) return fail(Code::io, "the wait for the standby was cancelled");
  return Done{};
}

void TestConnection::roll_back_transaction() { at_->database().roll_back(); }

}  // namespace quorate::testing
