#include "client/operations/dev/port.h"

#include <arpa/inet.h>
#include <sys/un.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>

namespace quorate::dev {
namespace {

using boost::asio::ip::tcp;

// As the node itself will bind: a port whose last connections are still fading away is free.
boost::system::error_code bind(tcp::acceptor& acceptor, std::uint16_t port) {
  boost::system::error_code failed;
  acceptor.open(tcp::v4(), failed);
  if (!failed) acceptor.set_option(tcp::acceptor::reuse_address(true), failed);
  if (!failed) acceptor.bind({boost::asio::ip::address_v4::loopback(), port}, failed);
  if (!failed) acceptor.listen(1, failed);
  return failed;
}

template <typename Endpoint>
bool connects_to(const Endpoint& endpoint) {
  boost::asio::io_context loop;
  typename Endpoint::protocol_type::socket connection(loop);
  boost::system::error_code failed;
  connection.connect(endpoint, failed);
  return !failed;
}

}  // namespace

Result<std::vector<std::uint16_t>> free_ports(std::size_t count) {
  boost::asio::io_context loop;
  std::vector<tcp::acceptor> held;  // until all are found, so that they differ
  std::vector<std::uint16_t> ports;
  for (std::size_t i = 0; i < count; ++i) {
    held.emplace_back(loop);
    boost::system::error_code failed = bind(held.back(), 0);
    const std::uint16_t port = failed ? 0 : held.back().local_endpoint(failed).port();
    if (failed) return fail(Code::io, "no free port on 127.0.0.1: " + failed.message());
    ports.push_back(port);
  }
  return ports;
}

bool is_free(std::uint16_t port) {
  boost::asio::io_context loop;
  tcp::acceptor acceptor(loop);
  return !bind(acceptor, port);
}

bool is_listening(std::uint16_t port) {
  return connects_to(tcp::endpoint(boost::asio::ip::address_v4::loopback(), port));
}

bool is_listening(const std::filesystem::path& socket) {
  return socket.native().size() < sizeof(sockaddr_un::sun_path) &&  // else Asio throws
         connects_to(boost::asio::local::stream_protocol::endpoint(socket.native()));
}

bool is_ip_address(const std::string& text) {
  in6_addr address{};
  return inet_pton(AF_INET, text.c_str(), &address) == 1 ||
         inet_pton(AF_INET6, text.c_str(), &address) == 1;
}

}  // namespace quorate::dev
