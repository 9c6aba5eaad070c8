// From the HOST:PORT of a settings file to an address that listen() can take. A machine that has just
// booted may know neither the name nor the address yet, so both steps can succeed when tried again.

#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <cstdint>
#include <optional>
#include <string>

#include "crypto/base/result.h"

namespace quorate::listener {

struct Place {
  std::string host;  // as it was written
  boost::asio::ip::tcp::endpoint address;

  // `192.0.2.1:7201`, and for a name `192.0.2.1:7201 (alpha.example)`.
  std::string text() const;
  // Where a name other than localhost gave a loopback address, as Debian has it for a machine's own.
  std::optional<std::string> loopback_warning() const;
};

// The first address of `host`. Blocks while a name server is asked. Fails with `io`.
[[nodiscard]] Result<Place> resolve(const std::string& host, std::uint16_t port);

// Fails with `io` while no interface has the address. All other faults, such as a port that is taken,
// are left to listen().
[[nodiscard]] Status check_is_up(const Place& place);

}  // namespace quorate::listener
