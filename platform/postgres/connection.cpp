#include "platform/postgres/connection.h"

#include <poll.h>

#include <algorithm>
#include <cerrno>
#include <climits>

#include "crypto/base/printable.h"

namespace quorate::store::postgres {
namespace {

constexpr int binary_format = 1;
// A server that sends a byte or a notice now and then is never silent.
constexpr int silences_of_an_exchange = 6;

std::string in_seconds(std::chrono::milliseconds time) {
  return std::to_string((time.count() + 999) / 1000) + " s";
}

std::string_view field_of(const PGresult* result, int field) {
  const char* const value = PQresultErrorField(result, field);
  return value == nullptr ? "" : value;
}

// Without the details, which quote the values of rows.
std::string message_of(const PGresult* result) {
  return printable(field_of(result, PG_DIAG_MESSAGE_PRIMARY).substr(0, 500));
}

bool ends_session(const PGresult* result) {
  const std::string_view severity = field_of(result, PG_DIAG_SEVERITY_NONLOCALIZED);
  return severity == "FATAL" || severity == "PANIC";
}

// By the codes of the PostgreSQL manual's appendix A.
const char* way_out_of(std::string_view state) {
  if (state == "25006") return "; the server is read-only: connect to the primary";
  if (state == "53100") return "; make room on the server's disk";
  if (state == "42501") return "; make the node's role the owner of the database and its tables";
  if (state == "42P01" || state == "42703" || state == "42804")
    return "; if the node's tables were changed, undo that, or restore the database";
  return "";
}

// A prepared statement is gone or no longer fits its table, or another host may take writes now.
bool needs_new_connection(std::string_view state) {
  return state == "26000" || state == "0A000" || state == "25006";
}

}  // namespace

Command::Command(std::string text, std::span<const Parameter> parameters) : sql(std::move(text)) {
  for (const Parameter& parameter : parameters) {
    types.push_back(static_cast<Oid>(parameter.type));
    values.emplace_back();
    if (!parameter.is_null) values.back().emplace(parameter.bytes.begin(), parameter.bytes.end());
  }
}

Connection::Connection(Handle handle, std::string place)
    : handle_(std::move(handle)), place_(std::move(place)) {
  PQsetNoticeReceiver(handle_.get(), on_notice, this);
  if (PQsetnonblocking(handle_.get(), 1) != 0 || PQenterPipelineMode(handle_.get()) != 1) lose();
}

void Connection::on_notice(void* connection, const PGresult* notice) {
  Connection& self = *static_cast<Connection*>(connection);
  if (ends_session(notice)) self.farewell_ = message_of(notice);
  if (field_of(notice, PG_DIAG_SEVERITY_NONLOCALIZED) == "WARNING" && self.warning_.empty())
    self.warning_ = "warning: " + message_of(notice);
}

bool Connection::is_in_transaction() const {
  const PGTransactionStatusType status = PQtransactionStatus(handle_.get());
  return status == PQTRANS_INTRANS || status == PQTRANS_INERROR;
}

Result<std::vector<Rows>> Connection::exchange(const std::vector<Command>& commands,
                                               std::uint64_t silence_ms) {
  failed_state_.clear();
  silence_ = std::chrono::milliseconds(silence_ms);
  QUORATE_TRY(const Owed owed, send(commands));
  for (const Owed& earlier : std::exchange(posted_, {})) {
    const Result<std::vector<Rows>> answers = receive(earlier);
    if (!answers) return lose(answers.error().message);
  }
  warning_.clear();
  Result<std::vector<Rows>> answers = receive(owed);
  if (!answers && needs_new_connection(failed_state_)) lose(answers.error().message);
  return answers;
}

void Connection::post(Command command) {
  silence_ = std::chrono::milliseconds(prompt_ms);
  Result<Owed> owed = send({std::move(command)});
  if (owed) posted_.push_back(std::move(*owed));
}

Result<Connection::Owed> Connection::send(const std::vector<Command>& commands) {
  if (!is_open()) return Unexpected(loss_);
  Owed owed;
  for (const Command& command : commands) QUORATE_CHECK(send_one(command, owed));
  if (PQpipelineSync(handle_.get()) != 1) return lose();
  began_ = std::chrono::steady_clock::now();
  heard_ = began_;
  for (;;) {
    const int unsent = PQflush(handle_.get());
    if (unsent == 0) return owed;
    if (unsent < 0) return lose();
    // The server may not read on before we have taken its answers.
    QUORATE_CHECK(wait(POLLIN | POLLOUT));
  }
}

Status Connection::send_one(const Command& command, Owed& owed) {
  const int count = static_cast<int>(command.values.size());
  const auto [named, is_new] = names_.try_emplace(Key(command.sql, command.types));
  if (is_new) {
    named->second = "q" + std::to_string(++named_);
    if (PQsendPrepare(handle_.get(), named->second.c_str(), command.sql.c_str(), count,
                      command.types.data()) != 1) {
      return lose();
    }
    owed.emplace_back(named);
  }
  std::vector<const char*> values;
  std::vector<int> lengths;
  for (const std::optional<Bytes>& value : command.values) {
    if (value && value->size() > INT_MAX) return lose("a value is too large to be sent");
    // A null pointer means NULL, and an empty value is not NULL.
    const char* const data = value && !value->empty() ? text_of(*value).data() : "";
    values.push_back(value ? data : nullptr);
    lengths.push_back(value ? static_cast<int>(value->size()) : 0);
  }
  const std::vector<int> formats(values.size(), binary_format);
  if (PQsendQueryPrepared(handle_.get(), named->second.c_str(), count, values.data(),
                          lengths.data(), formats.data(), binary_format) != 1) {
    return lose();
  }
  owed.emplace_back();
  return Done{};
}

Result<std::vector<Rows>> Connection::receive(const Owed& owed) {
  std::vector<Rows> answers;
  std::optional<Error> failure;
  for (const std::optional<Names::iterator>& prepared : owed) {
    QUORATE_TRY(auto result, next_result());
    const ExecStatusType status = PQresultStatus(result.get());
    const bool is_good = status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK;
    if (!is_good && !failure) failure = refusal(result.get());
    if (!is_open()) return Unexpected(loss_);
    if (prepared && !is_good) names_.erase(*prepared);
    if (!prepared) answers.emplace_back(result.release());
    QUORATE_TRY(const auto more, next_result());
    if (more) return lose();
  }
  // Outside of a transaction the server commits at the Sync, which may fail too.
  QUORATE_TRY(const auto end, next_result());
  if (PQresultStatus(end.get()) != PGRES_PIPELINE_SYNC) return lose(refusal(end.get()).message);
  if (failure) return Unexpected(std::move(*failure));
  return answers;
}

// Null after each statement's result.
Result<Owned<PGresult, PQclear>> Connection::next_result() {
  while (PQisBusy(handle_.get()) != 0) QUORATE_CHECK(wait(POLLIN));
  return Owned<PGresult, PQclear>(PQgetResult(handle_.get()));
}

// Only briefly: OpenSSL may hold bytes that libpq has not taken yet, and poll() does not see those.
Status Connection::wait(short events) {
  const auto before = std::chrono::steady_clock::now();
  pollfd socket{PQsocket(handle_.get()), events, 0};
  const int ready = ::poll(&socket, 1, 50);
  if (ready < 0 && errno != EINTR) return lose("poll() failed");
  if (ready > 0) heard_ = std::chrono::steady_clock::now();
  // By the time before poll(), so that it is not the server's fault if this process was stopped.
  if (ready == 0 && before - heard_ >= silence_) {
    return lose("no answer in " + in_seconds(silence_) +
                "; the server or the network hangs, or a commit waits for a standby");
  }
  if (const auto longest = silences_of_an_exchange * silence_; before - began_ >= longest) {
    return lose("no answer was complete after " + in_seconds(longest) +
                "; the server or the network is too slow");
  }
  if (PQconsumeInput(handle_.get()) != 1) return lose();
  return Done{};
}

Error Connection::refusal(const PGresult* result) {
  failed_state_ = field_of(result, PG_DIAG_SQLSTATE);
  if (ends_session(result)) return lose(message_of(result)).value();
  if (failed_state_.empty()) return lose().value();  // libpq's own
  return {Code::io,
          "PostgreSQL at " + place_ + ": " + message_of(result) + way_out_of(failed_state_)};
}

Unexpected<Error> Connection::lose(std::string why) {
  if (!is_open()) return Unexpected(loss_);
  if (why.empty()) {
    const std::string_view report = PQerrorMessage(handle_.get());
    why = printable(report.substr(0, report.find('\n')));
    // What the server said last may be unread.
    if (PQisBusy(handle_.get()) == 0) {
      const Owned<PGresult, PQclear> last(PQgetResult(handle_.get()));
      if (ends_session(last.get())) farewell_ = message_of(last.get());
    }
    if (!farewell_.empty()) why = farewell_;
    if (why.empty()) why = "an answer came out of turn";
  }
  handle_.reset();
  loss_.message = "the connection to PostgreSQL at " + place_ + " was lost (" + why + ")";
  return Unexpected(loss_);
}

}  // namespace quorate::store::postgres
