#include "platform/net/systemd.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <cstddef>
#include <cstdlib>

#include "platform/os/open_file.h"

namespace quorate {

void notify_systemd(std::string_view state) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing here changes the environment
  const char* const variable = std::getenv("NOTIFY_SOCKET");
  const std::string_view socket_path = variable == nullptr ? "" : variable;
  sockaddr_un address{};
  if (socket_path.empty() || socket_path.size() >= sizeof address.sun_path) return;
  address.sun_family = AF_UNIX;
  socket_path.copy(address.sun_path, socket_path.size());
  if (socket_path.front() == '@') address.sun_path[0] = '\0';
  const OpenFile socket = closed_on_exec(::socket(AF_UNIX, SOCK_DGRAM, 0));
  ::sendto(socket.number(), state.data(), state.size(), MSG_NOSIGNAL,
           reinterpret_cast<const sockaddr*>(&address),
           static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + socket_path.size()));
}

}  // namespace quorate
