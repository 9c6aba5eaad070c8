#include "platform/postgres/dial.h"

#include <netdb.h>
#include <poll.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <future>
#include <system_error>
#include <thread>

#include "crypto/base/printable.h"
#include "platform/text/split.h"

namespace quorate::store::postgres {
namespace {

using Addresses = std::vector<std::string>;

Unexpected<Error> out_of_reach(const Host& host, const std::string& why) {
  return fail(Code::io, "can't reach PostgreSQL at " + host.shown() + " (" + why +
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
  for (const addrinfo* one = first; one != nullptr; one = one->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    const int failure = ::getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), text.size(),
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

// Of libpq's report, which has a line for each try, with hints below. It also says where it connected.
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
Unexpected<Error> why_not_connected(const PGconn* handle, const Host& host) {
  const std::string_view report = PQerrorMessage(handle);
  const auto says = [&](std::string_view words) {
    return report.find(words) != std::string_view::npos;
  };
  const auto refused = [&](const char* way_out) {
    return fail(Code::configuration, "can't log in to PostgreSQL at " + host.shown() + " (" +
                                         last_reason(report) + "): " + way_out);
  };
  if (PQconnectionNeedsPassword(handle) != 0) {
    return refused(
        "put the password into a file, and name that in `database_password_file` (for `database "
        "move`: --password-file)");
  }
  if (says(" 28P01: ")) return refused("correct the password in its file, or the user in the URL");
  if (says(" 28000: ")) return refused("correct the user in the URL, or the server's pg_hba.conf");
  if (says(" 3D000: ")) return refused("create the database, or correct its name in the URL");
  if (says(" 42501: ")) return refused("make the user the owner of the database");
  if (says(" 42704: ") || says(" 42601: ") || says(" 22023: "))
    return refused("correct the parameters in the URL");

  // The rest goes by libpq's own words, not by names of hosts or databases, which may hold any.
  const std::string reason = last_reason(report);
  if (says("FATAL:  ")) return out_of_reach(host, reason);
  const auto is_about = [&](std::string_view words) {
    return reason.find(words) != std::string::npos;
  };
  if (reason.starts_with("invalid ")) return refused("correct the parameters in the URL");
  if (is_about("does not support SSL")) return refused("set `ssl = on` at the server, for TLS");
  if (is_about("certificate") || is_about("private key") || is_about("channel binding")) {
    return refused(
        "for TLS, `sslrootcert` must name the certificate of the server's CA, and the host must "
        "be a name in the server's own");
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
  Handle handle(PQconnectStartParams(names.data(), values.data(), 1));
  if (!handle) return out_of_reach(host, "out of memory");
  PQsetErrorVerbosity(handle.get(), PQERRORS_VERBOSE);
  PQsetNoticeReceiver(
      handle.get(), [](void*, const PGresult*) {}, nullptr);

  PostgresPollingStatusType state = PGRES_POLLING_WRITING;
  while (state != PGRES_POLLING_OK) {
    if (state == PGRES_POLLING_FAILED || PQstatus(handle.get()) == CONNECTION_BAD)
      return why_not_connected(handle.get(), host);
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - steady_clock::now());
    pollfd socket{PQsocket(handle.get()), POLLOUT, 0};
    if (state == PGRES_POLLING_READING) socket.events = POLLIN;
    const int ready = left.count() > 0 ? ::poll(&socket, 1, static_cast<int>(left.count())) : 0;
    if (ready < 0 && errno == EINTR) continue;
    if (ready <= 0)
      return out_of_reach(host, "no answer in " + std::to_string(prompt_ms / 1000) + " s");
    state = PQconnectPoll(handle.get());
  }
  // libpq keeps it only for PQreset(), which we never call.
  char* const kept = PQpass(handle.get());
  if (kept != nullptr && *kept != '\0') sodium_memzero(kept, std::strlen(kept));
  return handle;
}

}  // namespace

Result<Handle> dial(const Url& url, const Host& host, const Settings& settings,
                    const Password& password) {
  QUORATE_TRY(const Addresses addresses, addresses_of(host));
  std::optional<Error> first_failure;
  for (const std::string& address : addresses) {
    const Host there{host.name, address, host.port};
    Result<Handle> handle =
        log_in(url.for_libpq(there, settings.folder, settings.application), host, password);
    if (handle || handle.error().code == Code::configuration) return handle;
    if (!first_failure) first_failure = handle.error();
  }
  if (first_failure) return Unexpected(*first_failure);
  return out_of_reach(host, "its name has no address");
}

}  // namespace quorate::store::postgres
