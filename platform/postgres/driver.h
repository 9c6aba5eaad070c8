// The Database and the Server that postgres.h opens.

#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>

#include "platform/postgres/connection.h"
#include "platform/postgres/postgres.h"
#include "platform/postgres/statement.h"
#include "platform/postgres/url.h"
#include "platform/sql/database.h"

namespace quorate::postgres {

class Driver final : public sql::Database, public sql::Server {
 public:
  Driver(Settings settings, Url url) : settings_(std::move(settings)), url_(std::move(url)) {}

  sql::Dialect dialect() const override { return sql::Dialect::postgres; }
  sql::Server* server() override { return this; }
  sql::Files& files() const override { return sql::real_files(); }
  std::filesystem::path folder() const override { return settings_.folder; }
  Result<sql::Query> query(const char* sql) override;
  std::uint64_t total_changes() override;
  Result<std::uint64_t> size_bytes() override;

  Status connect() override;
  Result<Locked> lock(const Timeouts& timeouts) override;
  void unlock() override;
  Status check_lock() override;
  Result<std::set<std::string>> changed_tables() override;
  Status read_snapshot() override;

  // For statements. The first waits for the answer, the second only outside of a transaction.
  Result<Rows> call(const SqlText& text, std::span<const Parameter> parameters);
  Status send_statement(const SqlText& text, std::span<const Parameter> parameters);

 private:
  Status begin_transaction() override;
  Status commit_transaction() override;
  void roll_back_transaction() override;

  bool is_connected() const { return connection_ && connection_->is_open(); }
  std::uint64_t silence_ms() const;
  Status check_usable() const;
  Status admit(const SqlText& text);
  // Sends what is pending but for held rows, and gives the last answer.
  Result<Rows> round_trip();
  Status send_all();
  Status check_no_warning() const;
  // Both close the connection. The second also makes the next second's tries fail.
  void close(const Error& reason);
  Unexpected<Error> pause(const Error& reason);

  Settings settings_;
  Url url_;
  std::map<std::string, KnownText, std::less<>> texts_;

  std::unique_ptr<Connection> connection_;
  std::uint64_t connections_ = 0;
  Error absence_{Code::io, "there is no connection to PostgreSQL yet"};  // why there is none
  std::chrono::steady_clock::time_point next_try_;
  std::optional<Timeouts> lock_;  // until unlock(), also where the connection is lost
  bool is_snapshot_ = false;

  // Of the open transaction.
  Pending pending_;
  std::optional<Error> failure_;
  std::set<std::string> changed_;

  std::uint64_t total_changes_ = 0;
};

}  // namespace quorate::postgres
