#include "platform/net/systemd.h"

#include <sys/socket.h>
#include <sys/un.h>

#include <cstddef>
#include <cstdlib>

#include "platform/os/open_file.h"

namespace quorate {

void tell_systemd(std::string_view state) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing here changes the environment
  const char* const variable = std::getenv("NOTIFY_SOCKET");
  const std::string_view place = variable == nullptr ? "" : variable;
  sockaddr_un address{};
  if (place.empty() || place.size() >= sizeof address.sun_path) return;
  address.sun_family = AF_UNIX;
  place.copy(address.sun_path, place.size());
  if (place.front() == '@') address.sun_path[0] = '\0';
  const OpenFile socket = closed_on_exec(::socket(AF_UNIX, SOCK_DGRAM, 0));
  ::sendto(socket.number(), state.data(), state.size(), MSG_NOSIGNAL,
           reinterpret_cast<const sockaddr*>(&address),
           static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + place.size()));
}

}  // namespace quorate
