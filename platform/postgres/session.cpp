#include "platform/postgres/session.h"

#include <algorithm>
#include <array>
#include <climits>

#include "crypto/base/printable.h"

namespace quorate::store::postgres {
namespace {

constexpr int oldest_release = 14;  // the first with idle_session_timeout

// Whatever the server, the database or the role has as defaults. Those that a release lacks are left out.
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
    // bitmap scan would read a whole range for one page of it. And a scan that can't be avoided looks
    // so costly that the server would compile it, or start workers.
    " ('plan_cache_mode', 'force_generic_plan'), ('enable_seqscan', 'off'),"
    " ('enable_bitmapscan', 'off'), ('jit', 'off'), ('max_parallel_workers_per_gather', '0')"
    ") AS wanted (name, value) WHERE current_setting(name, true) IS NOT NULL"
    // A server on Windows has that setting, and refuses every value but 0.
    " AND (name <> 'client_connection_check_interval' OR version() LIKE '%linux%')";

// Any role may read these. The name of the current log file begins with the timeline. Opening pg_class
// also makes the server take note of tables that were made while it waited for the lock.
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

// No timeout of the server runs while it waits for the rest of a pipeline, or for its client to take an
// answer. A process that froze there would keep the lock for good, so those who wait end its session, as
// a role may with its own. It is safe at any time: the holder's next statement or commit fails.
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
  const std::string server = "PostgreSQL at " + connection.place();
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

Result<std::unique_ptr<Connection>> start_session_at(const Url& url, const Host& host,
                                                     const Settings& settings,
                                                     const Password& password) {
  QUORATE_TRY(Handle handle, dial(url, host, settings, password));
  if (PQserverVersion(handle.get()) < oldest_release * 10'000) {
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

Result<Server::Locked> give_up_waiting(Connection& connection, const Server::Patience& patience) {
  // The lock may have come just as the time ran out.
  give_lock_back(connection);
  // Where the role may not do that, the answer is the same.
  (void)connection.exchange({with_milliseconds(end_frozen_holder, patience.idle_ms)}, prompt_ms);
  return fail(Code::busy, "another process has kept the lock of the node's database for " +
                              std::to_string(patience.wait_ms) +
                              " ms: try again. If that lasts, look for a command or replica that "
                              "hangs, or a commit that waits for a standby");
}

}  // namespace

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

Result<Server::Locked> take_lock(Connection& connection, const Server::Patience& patience,
                                 std::uint64_t silence_ms) {
  // The idle time is committed first. An error after the lock has come would undo it, but not the lock.
  const Result<std::vector<Rows>> answers = connection.exchange(
      {Command("BEGIN"), with_milliseconds(set_idle_time, patience.idle_ms), Command("COMMIT"),
       with_milliseconds(wait_for_lock, patience.wait_ms), Command(read_facts)},
      patience.wait_ms + std::min(silence_ms, prompt_ms));
  if (!answers && connection.is_open() && connection.failed_state() == "55P03")
    return give_up_waiting(connection, patience);
  if (!answers) return Unexpected(answers.error());
  const Rows& facts = answers->back();
  QUORATE_CHECK(check_facts(facts, connection));
  const ByteView run = facts.view(0, fact_run);
  return Server::Locked{.run = Bytes(run.begin(), run.end()),
                        .time_ms = static_cast<std::uint64_t>(facts.integer(0, fact_time_ms))};
}

Status check_session(Connection& connection, std::uint64_t silence_ms) {
  QUORATE_TRY(const std::vector<Rows> answers,
              connection.exchange({Command(read_facts)}, silence_ms));
  return check_facts(answers.back(), connection);
}

void give_lock_back(Connection& connection) { connection.post(Command(release_lock)); }

}  // namespace quorate::store::postgres
