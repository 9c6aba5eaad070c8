#include "platform/net/listen.h"

#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <sstream>

namespace quorate::net {
namespace {

using Local = boost::asio::local::stream_protocol;
namespace fs = std::filesystem;

bool is_ours_alone(const fs::path& folder) {
  struct stat found{};
  return stat(folder.c_str(), &found) == 0 && (found.st_uid == geteuid() || found.st_uid == 0) &&
         (found.st_mode & (S_IWGRP | S_IWOTH)) == 0;
}

// A socket outlives whoever listened on it, and keeps its place from the next.
void remove_abandoned(const fs::path& file) {
  boost::asio::io_context io;
  Local::socket socket(io);
  boost::system::error_code failed;
  socket.connect(file.string(), failed);
  std::error_code stays;  // bind() then says what is wrong
  if (failed == boost::asio::error::connection_refused && fs::is_socket(file, stays)) {
    fs::remove(file, stays);
  }
}

using Tcp = boost::asio::ip::tcp;

bool is_name(const std::string& host) {
  boost::system::error_code is_no_address;
  boost::asio::ip::make_address(host, is_no_address);
  return is_no_address.failed();
}

}  // namespace

Result<std::uint16_t> listen(boost::asio::ip::tcp::acceptor& acceptor,
                             const boost::asio::ip::tcp::endpoint& address) {
  using Acceptor = boost::asio::ip::tcp::acceptor;
  boost::system::error_code failed;
  std::uint16_t port = 0;
  const auto step = [&failed](auto&& action) {
    if (!failed) action();
  };
  step([&] { acceptor.open(address.protocol(), failed); });
  // Who starts again must not wait for the old connections' TIME_WAIT.
  step([&] { acceptor.set_option(Acceptor::reuse_address(true), failed); });
  step([&] { acceptor.bind(address, failed); });
  step([&] { acceptor.listen(Acceptor::max_listen_connections, failed); });
  step([&] { port = acceptor.local_endpoint(failed).port(); });
  if (!failed) return port;
  std::ostringstream name;
  name << address;
  return fail(Code::io, "cannot listen on " + name.str() + ": " + failed.message());
}

Status listen(Local::acceptor& acceptor, const fs::path& file, unsigned mode) {
  if (file.native().size() >= sizeof(sockaddr_un::sun_path)) {
    return fail(Code::configuration,
                "the socket path is too long: " + file.string() + "; use a path of at most " +
                    std::to_string(sizeof(sockaddr_un::sun_path) - 1) + " bytes");
  }
  const fs::path folder = file.has_parent_path() ? file.parent_path() : fs::path(".");
  if (!is_ours_alone(folder)) {
    return fail(
        Code::configuration,
        "other users may write to " + folder.string() +
            ", or it does not exist; put the socket in a directory that only you can write to");
  }
  remove_abandoned(file);
  boost::system::error_code failed;
  const auto step = [&failed](auto&& action) {
    if (!failed) action();
  };
  step([&] { acceptor.open(Local(), failed); });
  step([&] { acceptor.bind(file.string(), failed); });
  // Before it listens nobody gets through, whatever the mode.
  step([&] {
    if (chmod(file.c_str(), static_cast<mode_t>(mode)) != 0)
      failed.assign(errno, boost::system::system_category());
  });
  step([&] { acceptor.listen(Local::acceptor::max_listen_connections, failed); });
  if (!failed) return Done{};
  return fail(Code::io, "cannot listen on " + file.string() + ": " + failed.message());
}

std::string Endpoint::text() const {
  std::ostringstream out;
  out << address;
  if (is_name(host)) out << " (" << host << ")";
  return out.str();
}

std::optional<std::string> Endpoint::loopback_warning() const {
  const bool is_meant = !is_name(host) || host.find("localhost") != std::string::npos;
  if (is_meant || !address.address().is_loopback()) return std::nullopt;
  return host + " is the loopback address " + address.address().to_string() +
         " on this machine, so no other machine can connect; correct /etc/hosts, or write this "
         "machine's address or 0.0.0.0 in `listen`";
}

Result<Endpoint> resolve(const std::string& host, std::uint16_t port) {
  boost::asio::io_context io;
  Tcp::resolver resolver(io);
  boost::system::error_code failed;
  const auto found = resolver.resolve(host, std::to_string(port), Tcp::resolver::passive, failed);
  if (failed || found.empty()) {
    return fail(Code::io, "can't resolve the host in `listen`: " + host + ": " + failed.message());
  }
  return Endpoint{host, found.begin()->endpoint()};
}

Status check_is_up(const Endpoint& endpoint) {
  boost::asio::io_context io;
  Tcp::socket trial(io);
  boost::system::error_code failed;
  trial.open(endpoint.address.protocol(), failed);
  if (!failed) trial.bind(Tcp::endpoint(endpoint.address.address(), 0), failed);
  if (failed != boost::system::errc::address_not_available) return Done{};
  return fail(Code::io, "cannot listen on " + endpoint.text() + ": no interface has that address");
}

}  // namespace quorate::net
