#include "client/cli/agent/driver/socket.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "platform/net/unix_socket.h"

namespace quorate::agent {

Result<Listening> listen_at(const std::filesystem::path& path) {
  const auto failed = [&] {
    const std::string why = std::generic_category().message(errno);
    return fail(Code::configuration, "cannot listen on " + path.string() + ": " + why);
  };
  const std::string lock_path = path.string() + ".lock";
  OpenFile lock(::open(lock_path.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (lock.number() < 0) return failed();
  if (::flock(lock.number(), LOCK_EX | LOCK_NB) != 0) {
    return fail(Code::configuration, "an agent runs at " + path.string() + " already");
  }
  QUORATE_TRY(OpenFile socket, listener::listen_at(path, 0600));
  if (::fcntl(socket.number(), F_SETFL, O_NONBLOCK) != 0) return failed();
  return Listening{std::move(lock), std::move(socket)};
}

OpenFile connect_to(const std::filesystem::path& path) {
  if (path.empty() || path.native().size() >= sizeof(sockaddr_un::sun_path)) return OpenFile();
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.native().copy(address.sun_path, sizeof address.sun_path);
  OpenFile socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (::connect(socket.number(), reinterpret_cast<const sockaddr*>(&address), sizeof address) !=
      0) {
    socket.close_now();
  }
  return socket;
}

}  // namespace quorate::agent
