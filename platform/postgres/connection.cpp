#include "platform/postgres/connection.h"

#include <netdb.h>
#include <poll.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstring>
#include <future>
#include <system_error>
#include <thread>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::postgres {
namespace {

constexpr int binary_format = 1;
// A server that sends a byte or a notice now and then is never silent.
constexpr int silences_of_an_exchange = 6;

std::string in_seconds(std::chrono::milliseconds time) {
  return std::to_string((time.count() + 999) / 1000) + " s";
}

std::string_view field_of(const PGresult* result, int field) {
  const char* const value = libpq().PQresultErrorField(result, field);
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
const char* remedy_for(std::string_view state) {
  if (state == "25006") return "; the server is read-only: connect to the primary";
  if (state == "53100") return "; free up space on the server's disk";
  if (state == "42501") return "; make the node's role the owner of the database and its tables";
  if (state == "42P01" || state == "42703" || state == "42804")
    return "; if the node's tables were changed, undo that, or restore the database";
  return "";
}

// A prepared statement is gone or no longer fits its table, or another host may take writes now.
bool needs_new_connection(std::string_view state) {
  return state == "26000" || state == "0A000" || state == "25006";
}

using Addresses = std::vector<std::string>;

Unexpected<Error> out_of_reach(const Host& host, const std::string& reason) {
  return fail(Code::io, "can't reach PostgreSQL at " + host.shown() + " (" + reason +
                            "): check that it runs, and the URL");
}

Result<Addresses> look_up(const Host& host) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  const int code = ::getaddrinfo(host.name.c_str(), nullptr, &hints, &first);
  if (code != 0) return out_of_reach(host, ::gai_strerror(code));
  const Owned<addrinfo, ::freeaddrinfo> found(first);
  Addresses addresses;
  for (const addrinfo* entry = first; entry != nullptr; entry = entry->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    const int failure = ::getnameinfo(entry->ai_addr, entry->ai_addrlen, text.data(), text.size(),
                                      nullptr, 0, NI_NUMERICHOST);
    if (failure == 0) addresses.emplace_back(text.data());
  }
  return addresses;
}

// libpq would look the name up itself, for as long as the resolver likes, and would not leave an
// address that is silent for the next one.
Result<Addresses> addresses_of(const Host& host) {
  if (host.is_socket() || !host.address.empty()) return Addresses{host.address};
  if (host.is_local()) {
    const bool is_name = host.name.find_first_of(".:") == std::string::npos;
    return is_name ? Addresses{"127.0.0.1", "::1"} : Addresses{host.name};
  }
  std::packaged_task<Result<Addresses>()> task([host] { return look_up(host); });
  std::future<Result<Addresses>> answer = task.get_future();
  try {
    std::thread(std::move(task)).detach();
  } catch (const std::system_error& error) {
    return out_of_reach(host, error.what());
  }
  if (answer.wait_for(std::chrono::milliseconds(prompt_ms)) == std::future_status::ready)
    return answer.get();
  return out_of_reach(host, "looking up its name takes too long");
}

// Of libpq's report, which has a line for each try, with hints below. It also says where it
// connected.
std::string last_reason(std::string_view report) {
  std::string_view reason = report.substr(0, report.find('\n'));
  for (const std::string_view line : split(report, '\n')) {
    const std::size_t at = line.find(" failed: ");
    if (line.starts_with("connection to server") && at != std::string_view::npos)
      reason = line.substr(at + std::strlen(" failed: "));
  }
  constexpr std::string_view severity = "FATAL:  ";
  constexpr std::size_t state_and_colon = 7;
  if (reason.starts_with(severity) && reason.size() > severity.size() + state_and_colon)
    reason.remove_prefix(severity.size() + state_and_colon);
  return printable(reason);
}

// Before it is logged in, libpq tells the server's SQLSTATE only as a part of its report.
Unexpected<Error> connection_error(const PGconn* handle, const Host& host) {
  const std::string_view report = libpq().PQerrorMessage(handle);
  const auto mentions = [&](std::string_view phrase) {
    return report.find(phrase) != std::string_view::npos;
  };
  const auto refused = [&](const char* remedy) {
    return fail(Code::configuration, "can't log in to PostgreSQL at " + host.shown() + " (" +
                                         last_reason(report) + "): " + remedy);
  };
  if (libpq().PQconnectionNeedsPassword(handle) != 0) {
    return refused(
        "put the password into a file, and name that in `database_password_file` (for `database "
        "move`: --password-file)");
  }
  if (mentions(" 28P01: "))
    return refused("correct the password in its file, or the user in the URL");
  if (mentions(" 28000: "))
    return refused("correct the user in the URL, or the server's pg_hba.conf");
  if (mentions(" 3D000: ")) return refused("create the database, or correct its name in the URL");
  if (mentions(" 42501: ")) return refused("make the user the owner of the database");
  if (mentions(" 42704: ") || mentions(" 42601: ") || mentions(" 22023: "))
    return refused("correct the parameters in the URL");

  // The rest goes by libpq's own words, not by names of hosts or databases, which may hold any.
  const std::string reason = last_reason(report);
  if (mentions("FATAL:  ")) return out_of_reach(host, reason);
  const auto is_about = [&](std::string_view phrase) {
    return reason.find(phrase) != std::string::npos;
  };
  if (reason.starts_with("invalid ")) return refused("correct the parameters in the URL");
  if (is_about("does not support SSL")) return refused("set `ssl = on` at the server, for TLS");
  if (is_about("certificate") || is_about("private key") || is_about("channel binding")) {
    return refused(
        "for TLS, `sslrootcert` must name the certificate of the server's CA, and the host must be "
        "a name in the server's certificate");
  }
  return out_of_reach(host, reason);
}

Result<Handle> log_in(const std::string& options, const Host& host, const Password& password) {
  using std::chrono::steady_clock;
  const auto deadline = steady_clock::now() + std::chrono::milliseconds(prompt_ms);
  // Apart from the other options, of which libpq makes more copies.
  const std::array<const char*, 3> names{"dbname", "password", nullptr};
  const std::array<const char*, 3> values{options.c_str(), text_of(password.expose()).data(),
                                          nullptr};
  Handle handle(libpq().PQconnectStartParams(names.data(), values.data(), 1));
  if (!handle) return out_of_reach(host, "out of memory");
  libpq().PQsetErrorVerbosity(handle.get(), PQERRORS_VERBOSE);
  libpq().PQsetNoticeReceiver(handle.get(), [](void*, const PGresult*) {}, nullptr);

  PostgresPollingStatusType state = PGRES_POLLING_WRITING;
  while (state != PGRES_POLLING_OK) {
    if (state == PGRES_POLLING_FAILED || libpq().PQstatus(handle.get()) == CONNECTION_BAD)
      return connection_error(handle.get(), host);
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - steady_clock::now());
    pollfd socket{libpq().PQsocket(handle.get()), POLLOUT, 0};
    if (state == PGRES_POLLING_READING) socket.events = POLLIN;
    const int ready = left.count() > 0 ? ::poll(&socket, 1, static_cast<int>(left.count())) : 0;
    if (ready < 0 && errno == EINTR) continue;
    if (ready <= 0)
      return out_of_reach(host, "no answer in " + std::to_string(prompt_ms / 1000) + " s");
    state = libpq().PQconnectPoll(handle.get());
  }
  // libpq keeps it only for PQreset(), which we never call.
  char* const stored_password = libpq().PQpass(handle.get());
  if (stored_password != nullptr && *stored_password != '\0')
    sodium_memzero(stored_password, std::strlen(stored_password));
  return handle;
}

constexpr int oldest_release = 14;  // the first with idle_session_timeout

// Whatever the server, the database or the role has as defaults. Those that a release lacks are
// left out.
constexpr const char* set_up_session =
    "SELECT set_config(name, value, false) FROM (VALUES"
    // Otherwise the warning of a commit could be kept from us.
    " ('client_min_messages', 'warning'),"
    // Each statement must see what the last holder of the lock wrote.
    " ('default_transaction_isolation', 'read committed'),"
    " ('standard_conforming_strings', 'on'), ('exit_on_error', 'off'),"
    // The driver has its own deadlines, and the server ends work for a client that has left.
    " ('statement_timeout', '0'), ('lock_timeout', '0'), ('transaction_timeout', '0'),"
    " ('idle_session_timeout', '0'), ('idle_in_transaction_session_timeout', '0'),"
    " ('client_connection_check_interval', '1000'), ('tcp_keepalives_idle', '30'),"
    " ('tcp_keepalives_interval', '10'), ('tcp_keepalives_count', '3'),"
    // A plan is made once, perhaps while the table is empty, and must be good when that is large. A
    // bitmap scan would read a whole range for one page of it. And a scan that can't be avoided
    // looks so costly that the server would compile it, or start workers.
    " ('plan_cache_mode', 'force_generic_plan'), ('enable_seqscan', 'off'),"
    " ('enable_bitmapscan', 'off'), ('jit', 'off'), ('max_parallel_workers_per_gather', '0')"
    ") AS wanted (name, value) WHERE current_setting(name, true) IS NOT NULL"
    // A server on Windows has that setting, and refuses every value but 0.
    " AND (name <> 'client_connection_check_interval' OR version() LIKE '%linux%')";

// Any role may read these. The name of the current log file begins with the timeline. Opening
// pg_class also makes the server take note of tables that were made while it waited for the lock.
constexpr const char* read_facts =
    "SELECT current_setting('fsync'), current_setting('full_page_writes'),"
    " current_setting('synchronous_commit'), pg_is_in_recovery(),"
    " current_setting('transaction_read_only'), pg_backend_pid(),"
    " (extract(epoch FROM clock_timestamp()) * 1000)::bigint,"
    " timestamptz_send(pg_postmaster_start_time())"
    " || CASE WHEN pg_is_in_recovery() THEN ''::bytea"
    " ELSE decode(substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8), 'hex') END"
    " || (SELECT oidsend(oid) FROM pg_catalog.pg_database WHERE datname = current_database())"
    // A restore of the data alone keeps the table, but TRUNCATE has given it a new file.
    " || coalesce((SELECT oidsend(oid) || oidsend(pg_relation_filenode(oid))"
    " FROM pg_catalog.pg_class WHERE oid = to_regclass('head')), '')";
enum FactColumn {
  fact_fsync,
  fact_full_page_writes,
  fact_synchronous_commit,
  fact_is_standby,
  fact_read_only,
  fact_process,
  fact_time_ms,
  fact_run
};

// The lock's key is "quor" and 1, within the database. All releases must agree on it.
constexpr const char* set_idle_time =
    "SELECT set_config('idle_session_timeout', $1::text, false),"
    " set_config('idle_in_transaction_session_timeout', $1::text, false)";
constexpr const char* wait_for_lock =
    "SELECT pg_advisory_lock(1903521650, 1)"
    " WHERE set_config('lock_timeout', $1::text, true) IS NOT NULL";
constexpr const char* release_lock =
    "SELECT pg_advisory_unlock_all(), set_config('idle_session_timeout', '0', false),"
    " set_config('idle_in_transaction_session_timeout', '0', false)";

// No timeout of the server runs while it waits for the rest of a pipeline, or for its client to
// take an answer. A process that froze there would keep the lock for good, so those who wait end
// its session, as a role may with its own. It is safe at any time: the holder's next statement or
// commit fails.
constexpr const char* end_frozen_holder =
    "SELECT pg_terminate_backend(pid) FROM pg_catalog.pg_locks"
    " JOIN pg_catalog.pg_stat_activity USING (pid)"
    " WHERE locktype = 'advisory' AND classid = 1903521650 AND objid = 1 AND objsubid = 2"
    " AND granted AND datname = current_database() AND usename = session_user"
    " AND state = 'active' AND wait_event IN ('ClientRead', 'ClientWrite')"
    " AND state_change < clock_timestamp() - $1 * interval '1 millisecond'";

// For the server 0 means no limit, and a limit has 31 bits.
Command with_milliseconds(const char* sql, std::uint64_t ms) {
  const ByteArray<8> bytes =
      as_bigint(static_cast<std::int64_t>(std::clamp<std::uint64_t>(ms, 1, INT_MAX)));
  return Command(sql, std::array{Parameter{Type::bigint, false, bytes}});
}

Status check_facts(const Rows& facts, const Connection& connection) {
  const auto text = [&](FactColumn column) { return printable(text_of(facts.view(0, column))); };
  const std::string server = "PostgreSQL at " + connection.server_address();
  if (facts.integer(0, fact_is_standby) != 0) {
    return fail(Code::io,
                server + " is read-only, since it is a standby: promote it, or name the primary");
  }
  if (text(fact_read_only) != "off") {
    return fail(Code::io, server + " is read-only: set default_transaction_read_only = off");
  }
  for (const auto& [column, name] :
       {std::pair(fact_fsync, "fsync"), std::pair(fact_full_page_writes, "full_page_writes"),
        std::pair(fact_synchronous_commit, "synchronous_commit")}) {
    if (text(column) == "on" || text(column) == "remote_apply") continue;
    return fail(Code::configuration, server + " has " + name + " = " + text(column) +
                                         ", so it can lose commits: set " + name +
                                         " = on, and reload the server");
  }
  // A pooler makes up the process id that it gives its clients.
  if (facts.integer(0, fact_process) != connection.server_process()) {
    return fail(Code::configuration,
                server +
                    " is behind a connection pooler, which could give the node's lock to another "
                    "client: connect directly, or through a TCP proxy");
  }
  return Done{};
}

// Logged in, and without a copy of the password. Fails with `configuration` where waiting will not
// help, else with `io`.
Result<Handle> dial(const Url& url, const Host& host, const Settings& settings,
                    const Password& password) {
  QUORATE_TRY(const Addresses addresses, addresses_of(host));
  std::optional<Error> first_failure;
  for (const std::string& address : addresses) {
    const Host resolved_host{host.name, address, host.port};
    Result<Handle> handle =
        log_in(url.for_libpq(resolved_host, settings.folder, settings.application), host, password);
    if (handle || handle.error().code == Code::configuration) return handle;
    if (!first_failure) first_failure = handle.error();
  }
  if (first_failure) return Unexpected(*first_failure);
  return out_of_reach(host, "its name does not resolve");
}

Result<std::unique_ptr<Connection>> start_session_at(const Url& url, const Host& host,
                                                     const Settings& settings,
                                                     const Password& password) {
  QUORATE_TRY(Handle handle, dial(url, host, settings, password));
  if (libpq().PQserverVersion(handle.get()) < oldest_release * 10'000) {
    return fail(Code::configuration, "PostgreSQL at " + host.shown() +
                                         " is too old: upgrade it to release " +
                                         std::to_string(oldest_release) + " or later");
  }
  auto connection = std::make_unique<Connection>(std::move(handle), host.shown());
  QUORATE_TRY(const std::vector<Rows> answers,
              connection->exchange({Command(set_up_session), Command(read_facts)}, prompt_ms));
  QUORATE_CHECK(check_facts(answers.back(), *connection));
  return connection;
}

Result<sql::Server::Locked> give_up_waiting(Connection& connection,
                                            const sql::Server::Timeouts& timeouts) {
  // The lock may have come just as the time ran out.
  give_lock_back(connection);
  // Where the role may not do that, the answer is the same.
  (void)connection.exchange({with_milliseconds(end_frozen_holder, timeouts.idle_ms)}, prompt_ms);
  return fail(Code::busy, "another process has kept the lock of the node's database for " +
                              std::to_string(timeouts.wait_ms) +
                              " ms: try again. If that lasts, look for a command or replica that "
                              "hangs, or a commit that waits for a standby");
}

}  // namespace

Command::Command(std::string text, std::span<const Parameter> parameters) : sql(std::move(text)) {
  for (const Parameter& parameter : parameters) {
    types.push_back(static_cast<Oid>(parameter.type));
    values.emplace_back();
    if (!parameter.is_null) values.back().emplace(parameter.bytes.begin(), parameter.bytes.end());
  }
}

Connection::Connection(Handle handle, std::string endpoint)
    : handle_(std::move(handle)), server_address_(std::move(endpoint)) {
  libpq().PQsetNoticeReceiver(handle_.get(), on_notice, this);
  if (libpq().PQsetnonblocking(handle_.get(), 1) != 0 ||
      libpq().PQenterPipelineMode(handle_.get()) != 1)
    lose();
}

void Connection::on_notice(void* connection, const PGresult* notice) {
  Connection& self = *static_cast<Connection*>(connection);
  if (ends_session(notice)) self.farewell_ = message_of(notice);
  if (field_of(notice, PG_DIAG_SEVERITY_NONLOCALIZED) == "WARNING" && self.warning_.empty())
    self.warning_ = "warning: " + message_of(notice);
}

bool Connection::is_in_transaction() const {
  const PGTransactionStatusType status = libpq().PQtransactionStatus(handle_.get());
  return status == PQTRANS_INTRANS || status == PQTRANS_INERROR;
}

Result<std::vector<Rows>> Connection::exchange(const std::vector<Command>& commands,
                                               std::uint64_t silence_ms) {
  failed_state_.clear();
  silence_ = std::chrono::milliseconds(silence_ms);
  QUORATE_TRY(const PendingResults owed, send(commands));
  for (const PendingResults& earlier : std::exchange(posted_, {})) {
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
  Result<PendingResults> owed = send({std::move(command)});
  if (owed) posted_.push_back(std::move(*owed));
}

Result<Connection::PendingResults> Connection::send(const std::vector<Command>& commands) {
  if (!is_open()) return Unexpected(loss_);
  PendingResults owed;
  for (const Command& command : commands) QUORATE_CHECK(send_one(command, owed));
  if (libpq().PQpipelineSync(handle_.get()) != 1) return lose();
  began_ = std::chrono::steady_clock::now();
  heard_ = began_;
  for (;;) {
    const int unsent = libpq().PQflush(handle_.get());
    if (unsent == 0) return owed;
    if (unsent < 0) return lose();
    // The server may not read on before we have taken its answers.
    QUORATE_CHECK(wait(POLLIN | POLLOUT));
  }
}

Status Connection::send_one(const Command& command, PendingResults& owed) {
  const int count = static_cast<int>(command.values.size());
  const auto [named, is_new] = names_.try_emplace(Key(command.sql, command.types));
  if (is_new) {
    named->second = "q" + std::to_string(++named_);
    if (libpq().PQsendPrepare(handle_.get(), named->second.c_str(), command.sql.c_str(), count,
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
  if (libpq().PQsendQueryPrepared(handle_.get(), named->second.c_str(), count, values.data(),
                                  lengths.data(), formats.data(), binary_format) != 1) {
    return lose();
  }
  owed.emplace_back();
  return Done{};
}

Result<std::vector<Rows>> Connection::receive(const PendingResults& owed) {
  std::vector<Rows> answers;
  std::optional<Error> failure;
  for (const std::optional<Names::iterator>& prepared : owed) {
    QUORATE_TRY(auto result, next_result());
    const ExecStatusType status = libpq().PQresultStatus(result.get());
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
  if (libpq().PQresultStatus(end.get()) != PGRES_PIPELINE_SYNC)
    return lose(refusal(end.get()).message);
  if (failure) return Unexpected(std::move(*failure));
  return answers;
}

// Null after each statement's result.
Result<OwnedResult> Connection::next_result() {
  while (libpq().PQisBusy(handle_.get()) != 0) QUORATE_CHECK(wait(POLLIN));
  return OwnedResult(libpq().PQgetResult(handle_.get()));
}

// Only briefly: OpenSSL may hold bytes that libpq has not taken yet, and poll() does not see those.
Status Connection::wait(short events) {
  const auto before = std::chrono::steady_clock::now();
  pollfd socket{libpq().PQsocket(handle_.get()), events, 0};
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
  if (libpq().PQconsumeInput(handle_.get()) != 1) return lose();
  return Done{};
}

Error Connection::refusal(const PGresult* result) {
  failed_state_ = field_of(result, PG_DIAG_SQLSTATE);
  if (ends_session(result)) return lose(message_of(result)).value();
  if (failed_state_.empty()) return lose().value();  // libpq's own
  return {Code::io, "PostgreSQL at " + server_address_ + ": " + message_of(result) +
                        remedy_for(failed_state_)};
}

Unexpected<Error> Connection::lose(std::string reason) {
  if (!is_open()) return Unexpected(loss_);
  if (reason.empty()) {
    const std::string_view report = libpq().PQerrorMessage(handle_.get());
    reason = printable(report.substr(0, report.find('\n')));
    // What the server said last may be unread.
    if (libpq().PQisBusy(handle_.get()) == 0) {
      const OwnedResult last(libpq().PQgetResult(handle_.get()));
      if (ends_session(last.get())) farewell_ = message_of(last.get());
    }
    if (!farewell_.empty()) reason = farewell_;
    if (reason.empty()) reason = "unexpected response";
  }
  handle_.reset();
  loss_.message =
      "the connection to PostgreSQL at " + server_address_ + " was lost (" + reason + ")";
  return Unexpected(loss_);
}

Result<std::unique_ptr<Connection>> start_session(const Url& url, const Settings& settings) {
  QUORATE_TRY(const Password password, read_password(settings.password_file));
  Error all{Code::io, {}};
  for (const Host& host : url.hosts) {
    Result<std::unique_ptr<Connection>> session = start_session_at(url, host, settings, password);
    if (session) return session;
    if (session.error().code == Code::configuration) all.code = Code::configuration;
    all.message += (all.message.empty() ? "" : "; ") + session.error().message;
  }
  return Unexpected(std::move(all));
}

Result<sql::Server::Locked> take_lock(Connection& connection, const sql::Server::Timeouts& timeouts,
                                      std::uint64_t silence_ms) {
  // The idle time is committed first. An error after the lock has come would undo it, but not the
  // lock.
  const Result<std::vector<Rows>> answers = connection.exchange(
      {Command("BEGIN"), with_milliseconds(set_idle_time, timeouts.idle_ms), Command("COMMIT"),
       with_milliseconds(wait_for_lock, timeouts.wait_ms), Command(read_facts)},
      timeouts.wait_ms + std::min(silence_ms, prompt_ms));
  if (!answers && connection.is_open() && connection.failed_state() == "55P03")
    return give_up_waiting(connection, timeouts);
  if (!answers) return Unexpected(answers.error());
  const Rows& facts = answers->back();
  QUORATE_CHECK(check_facts(facts, connection));
  const ByteView run = facts.view(0, fact_run);
  return sql::Server::Locked{.run = Bytes(run.begin(), run.end()),
                             .time_ms = static_cast<std::uint64_t>(facts.integer(0, fact_time_ms))};
}

Status check_session(Connection& connection, std::uint64_t silence_ms) {
  QUORATE_TRY(const std::vector<Rows> answers,
              connection.exchange({Command(read_facts)}, silence_ms));
  return check_facts(answers.back(), connection);
}

void give_lock_back(Connection& connection) { connection.post(Command(release_lock)); }

}  // namespace quorate::postgres
