#include "node/prober/probes.h"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>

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

bool connect_in_time(int socket, const prober::Endpoint& to, const Deadline& deadline) {
  int result = 0;
  if (to.address.size() == 16) {
    sockaddr_in6 address{AF_INET6, htons(to.port), 0, {}, 0};
    std::memcpy(&address.sin6_addr, to.address.data(), to.address.size());
    result = connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address);
  } else {
    sockaddr_in address{AF_INET, htons(to.port), {}, {}};
    std::memcpy(&address.sin_addr, to.address.data(), to.address.size());
    result = connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address);
  }
  if (result != 0 && errno != EINPROGRESS) return false;
  int error = 0;
  socklen_t size = sizeof error;
  return deadline.within(connect_timeout_ms).wait(socket, POLLOUT) &&
         getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size) == 0 && error == 0;
}

Deadline::Deadline(int node, std::uint32_t timeout_ms)
    : node_(node), end_(std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms)) {}

Deadline Deadline::within(std::uint32_t timeout_ms) const {
  return {node_, std::min(timeout_ms, left_ms())};
}

std::uint32_t Deadline::left_ms() const {
  const auto left =
      std::chrono::ceil<std::chrono::milliseconds>(end_ - std::chrono::steady_clock::now());
  return left.count() > 0 ? static_cast<std::uint32_t>(left.count()) : 0;
}

// poll() reports a connection that the other side has closed without being asked.
bool Deadline::is_over() const {
  pollfd node{node_, 0, 0};
  return left_ms() == 0 || poll(&node, 1, 0) > 0;
}

bool Deadline::wait(int socket, short events) const {
  for (std::uint32_t left = left_ms(); left > 0; left = left_ms()) {
    std::array<pollfd, 2> both{{{node_, 0, 0}, {socket, events, 0}}};
    const int ready = poll(both.data(), both.size(), static_cast<int>(left));
    if (ready > 0) return both[0].revents == 0;
    if (ready < 0 && errno != EINTR) break;
  }
  return false;
}

}  // namespace quorate::prober
