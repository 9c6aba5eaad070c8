#include "node/prober/socket.h"

#include <cstddef>
#include <cstdlib>

#include <sys/socket.h>
#include <unistd.h>

namespace quorate::prober {
namespace {

std::string from_environment(const char* name) {
  const char* const value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nothing sets any
  return value != nullptr ? value : "";
}

bool has_socket_option(int socket, int option, int expected) {
  int value = 0;
  socklen_t size = sizeof value;
  return getsockopt(socket, SOL_SOCKET, option, &value, &size) == 0 && value == expected;
}

}  // namespace

Result<OpenFile> inherited_socket() {
  constexpr int first = 3;
  if (from_environment("LISTEN_PID") != std::to_string(getpid())) {
    return fail(Code::configuration,
                "has no socket: give --socket PATH, or start quorate-prober@NODE.socket");
  }
  if (from_environment("LISTEN_FDS") != "1" || !has_socket_option(first, SO_DOMAIN, AF_UNIX) ||
      !has_socket_option(first, SO_TYPE, SOCK_STREAM) ||
      !has_socket_option(first, SO_ACCEPTCONN, 1)) {
    return fail(Code::configuration,
                "expected one Unix socket from systemd: ListenStream=PATH, with Accept=no");
  }
  return OpenFile(first);
}

}  // namespace quorate::prober
