// A socket that listens, for whoever serves on one: of TCP, or a Unix socket.

#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "crypto/base/result.h"

namespace quorate::net {

// Opens `acceptor` on this address, and says on which port: with port 0 it is any free one. `io`
// where the address is taken or not ours.
Result<std::uint16_t> listen(boost::asio::ip::tcp::acceptor& acceptor,
                             const boost::asio::ip::tcp::endpoint& address);

// Opens it on a Unix socket in place of `file`, by default for our user and our group alone.
// One that was left by a process that is gone makes room. `configuration` where somebody else may
// write to the folder, and so could answer in our place; `io` where somebody listens there already,
// or there is something else.
Status listen(boost::asio::local::stream_protocol::acceptor& acceptor,
              const std::filesystem::path& file, unsigned mode = 0660);

// From the HOST:PORT of a settings file to an address that listen() can take. A machine that has
// just booted may know neither the name nor the address yet, so both steps can succeed when tried
// again.

struct Endpoint {
  std::string host;  // as it was written
  boost::asio::ip::tcp::endpoint address;

  // `192.0.2.1:7201`, and for a name `192.0.2.1:7201 (alpha.example)`.
  std::string text() const;
  // Where a name other than localhost gave a loopback address, as Debian has it for a machine's
  // own.
  std::optional<std::string> loopback_warning() const;
};

// The first address of `host`. Blocks while a name server is asked. Fails with `io`.
Result<Endpoint> resolve(const std::string& host, std::uint16_t port);

// Fails with `io` while no interface has the address. All other faults, such as a port that is
// taken, are left to listen().
Status check_is_up(const Endpoint& endpoint);

}  // namespace quorate::net
