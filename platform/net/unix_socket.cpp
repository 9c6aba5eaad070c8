#include "platform/net/unix_socket.h"

#include <fcntl.h>

#include "platform/net/listen.h"

namespace quorate::net {

Result<OpenFile> listen_at(const std::filesystem::path& file, unsigned mode) {
  boost::asio::io_context io;
  boost::asio::local::stream_protocol::acceptor acceptor(io);
  QUORATE_CHECK(listen(acceptor, file, mode));
  OpenFile socket(::fcntl(acceptor.native_handle(), F_DUPFD_CLOEXEC, 0));
  if (socket.number() < 0) return cannot("listen on", file.string());
  return socket;
}

}  // namespace quorate::net
