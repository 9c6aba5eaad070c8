#include "client/gateway/server/principals.h"

#include <sys/un.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>

namespace quorate::gateway {

namespace asio = boost::asio;
namespace beast = boost::beast;

Result<std::string> principals(const SshdQuestion& question) {
  // A relative one would be found wherever sshd happens to stand.
  if (!question.socket.is_absolute() ||
      question.socket.native().size() >= sizeof(sockaddr_un::sun_path)) {
    return fail(Code::usage, "expected the gateway's socket, as in /run/quorate-gateway/socket");
  }
  const auto unreachable = [&](const boost::system::error_code& why) {
    return fail(Code::unreachable,
                "the gateway at " + question.socket.string() + ": " + why.message());
  };
  boost::system::error_code failed;
  asio::io_context io;
  asio::local::stream_protocol::socket socket(io);
  socket.connect(question.socket.string(), failed);
  if (failed) return unreachable(failed);

  beast::http::request<beast::http::string_body> request(beast::http::verb::post,
                                                         "/v1/ssh/principals", 11);
  request.set(beast::http::field::host, "gateway");
  request.keep_alive(false);
  request.body() = question.user + "\n" + question.type + " " + question.certificate + "\n";
  request.prepare_payload();
  beast::http::write(socket, request, failed);
  if (failed) return unreachable(failed);
  beast::flat_buffer buffer;
  beast::http::response<beast::http::string_body> response;
  beast::http::read(socket, buffer, response, failed);
  if (failed) return unreachable(failed);
  const std::string yes = question.user + "\n";
  const bool is_let_in = response.result() == beast::http::status::ok && response.body() == yes;
  return is_let_in ? yes : std::string();
}

}  // namespace quorate::gateway
