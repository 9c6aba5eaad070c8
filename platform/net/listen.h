// A socket that listens, for whoever serves on one: of TCP, or a Unix socket.

#pragma once

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <cstdint>
#include <filesystem>

#include "crypto/base/result.h"

namespace quorate::listener {

// Opens `acceptor` on this address, and says on which port: with port 0 it is any free one. `io`
// where the address is taken or not ours.
[[nodiscard]] Result<std::uint16_t> listen(boost::asio::ip::tcp::acceptor& acceptor,
                                           const boost::asio::ip::tcp::endpoint& address);

// Opens it on a Unix socket in place of `file`, by default for our user and our group alone.
// One that was left by a process that is gone makes room. `configuration` where somebody else may
// write to the folder, and so could answer in our place; `io` where somebody listens there already,
// or there is something else.
[[nodiscard]] Status listen(boost::asio::local::stream_protocol::acceptor& acceptor,
                            const std::filesystem::path& file, unsigned mode = 0660);

}  // namespace quorate::listener
