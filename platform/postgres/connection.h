// One connection in libpq's pipeline mode. Statements leave together and end with a Sync, so that
// the server's idle timeouts run whenever this process does something else.

#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "crypto/base/owned.h"
#include "crypto/base/result.h"
#include "platform/postgres/libpq.h"
#include "platform/postgres/postgres.h"
#include "platform/postgres/rows.h"
#include "platform/postgres/url.h"
#include "platform/sql/database.h"

namespace quorate::postgres {

// Makes a connection to one host, within a fixed time.

using Handle = Owned<PGconn, close_connection>;

// For looking up a name, for each of its addresses, and for what a server answers without any work.
inline constexpr std::uint64_t prompt_ms = 3000;

// A statement with its own copy of its parameters.
struct Command {
  explicit Command(std::string text, std::span<const Parameter> parameters = {});

  std::string sql;
  std::vector<Oid> types;
  std::vector<std::optional<Bytes>> values;
  std::string target;  // for the caller: the table that was changed if the answer counts a row
};

class Connection {
 public:
  Connection(Handle handle, std::string endpoint);
  ~Connection() = default;
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  // One round trip, with an answer for each command. After one has failed the server skips the
  // rest, and this fails with `io`. So it does, and closes the connection, where that is lost or
  // the server is silent for `silence_ms`, or has not finished in six times as long.
  Result<std::vector<Rows>> exchange(const std::vector<Command>& commands,
                                     std::uint64_t silence_ms);
  // Does not wait. If the command fails, the next exchange() does, and closes the connection.
  void post(Command command);

  bool is_open() const { return handle_ != nullptr; }
  const Error& loss() const { return loss_; }  // why it is not
  const std::string& server_address() const { return server_address_; }
  int server_process() const { return libpq().PQbackendPID(handle_.get()); }
  bool is_in_transaction() const;
  // Of the last exchange(): the SQLSTATE of its failure, and the server's first warning. Or empty.
  const std::string& failed_state() const { return failed_state_; }
  const std::string& warning() const { return warning_; }

 private:
  using Key = std::pair<std::string, std::vector<Oid>>;
  using Names = std::map<Key, std::string>;
  // For each answer that the server owes before a Sync: the statement, if it is to preparing one.
  using PendingResults = std::vector<std::optional<Names::iterator>>;

  Result<PendingResults> send(const std::vector<Command>& commands);
  Status send_one(const Command& command, PendingResults& owed);
  Result<std::vector<Rows>> receive(const PendingResults& owed);
  Result<OwnedResult> next_result();
  Status wait(short events);
  Error refusal(const PGresult* result);
  // Closes the connection. Without a reason, it takes the server's or libpq's.
  Unexpected<Error> lose(std::string reason = {});
  static void on_notice(void* connection, const PGresult* notice);

  Handle handle_;
  std::string server_address_;
  Error loss_{Code::io, {}};
  Names names_;  // of prepared statements
  std::uint64_t named_ = 0;
  std::vector<PendingResults> posted_;
  std::chrono::milliseconds silence_{prompt_ms};
  std::chrono::steady_clock::time_point began_;  // of the last send()
  std::chrono::steady_clock::time_point heard_;
  std::string failed_state_;
  std::string warning_;
  std::string farewell_;  // why the server ended the connection
};

// What the driver itself asks of the server: a session's settings, whether commits last, and the
// lock.

// To the first of the URL's hosts that takes writes and keeps its commits. Fails as
// Server::connect().
Result<std::unique_ptr<Connection>> start_session(const Url& url, const Settings& settings);

// One round trip. Fails as Server::lock(); after any failure but `busy` the connection must be
// closed. Leaves `connection` of the answer to the caller.
Result<sql::Server::Locked> take_lock(Connection& connection, const sql::Server::Timeouts& timeouts,
                                      std::uint64_t silence_ms);
// Whether the server still takes writes and keeps its commits. Not within a transaction.
Status check_session(Connection& connection, std::uint64_t silence_ms);
// Does not wait.
void give_lock_back(Connection& connection);

}  // namespace quorate::postgres
