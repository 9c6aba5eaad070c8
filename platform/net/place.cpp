#include "platform/net/place.h"

#include <boost/asio/io_context.hpp>
#include <sstream>

namespace quorate::listener {
namespace {

using Tcp = boost::asio::ip::tcp;

bool is_name(const std::string& host) {
  boost::system::error_code is_no_address;
  boost::asio::ip::make_address(host, is_no_address);
  return is_no_address.failed();
}

}  // namespace

std::string Place::text() const {
  std::ostringstream out;
  out << address;
  if (is_name(host)) out << " (" << host << ")";
  return out.str();
}

std::optional<std::string> Place::loopback_warning() const {
  const bool is_meant = !is_name(host) || host.find("localhost") != std::string::npos;
  if (is_meant || !address.address().is_loopback()) return std::nullopt;
  return host + " is the loopback address " + address.address().to_string() +
         " on this machine, so no other machine can connect; correct /etc/hosts, or write this "
         "machine's address or 0.0.0.0 in `listen`";
}

Result<Place> resolve(const std::string& host, std::uint16_t port) {
  boost::asio::io_context io;
  Tcp::resolver resolver(io);
  boost::system::error_code failed;
  const auto found = resolver.resolve(host, std::to_string(port), Tcp::resolver::passive, failed);
  if (failed || found.empty()) {
    return fail(Code::io, "can't resolve the host in `listen`: " + host + ": " + failed.message());
  }
  return Place{host, found.begin()->endpoint()};
}

Status check_is_up(const Place& place) {
  boost::asio::io_context io;
  Tcp::socket trial(io);
  boost::system::error_code failed;
  trial.open(place.address.protocol(), failed);
  if (!failed) trial.bind(Tcp::endpoint(place.address.address(), 0), failed);
  if (failed != boost::system::errc::address_not_available) return Done{};
  return fail(Code::io, "cannot listen on " + place.text() + ": no interface has that address");
}

}  // namespace quorate::listener
