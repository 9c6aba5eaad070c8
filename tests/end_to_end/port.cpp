#include "tests/end_to_end/port.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdint>
#include <fstream>
#include <random>
#include <stdexcept>

namespace quorate::testing {
namespace {

sockaddr_in on_loopback(std::uint16_t port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = htons(port);
  return address;
}

class Socket {
 public:
  explicit Socket(int type) : number_(socket(AF_INET, type | SOCK_CLOEXEC, 0)) {}
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;
  ~Socket() {
    if (number_ >= 0) close(number_);
  }

  bool bind_to(std::uint16_t port) const {
    const sockaddr_in address = on_loopback(port);
    return bind(number_, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0;
  }
  bool connect_to(std::uint16_t port) const {
    const sockaddr_in address = on_loopback(port);
    return connect(number_, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0;
  }
  bool allow_reuse() const {
    const int yes = 1;
    return setsockopt(number_, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes)) == 0;
  }
  void keep_open() { number_ = -1; }

 private:
  int number_;
};

// From here on the system gives ports away itself: to clients, and to who listens on any.
std::uint16_t first_given_away() {
  std::uint16_t first = 32768;
  std::ifstream("/proc/sys/net/ipv4/ip_local_port_range") >> first;
  return first;
}

}  // namespace

std::string free_port() {
  constexpr std::uint16_t lowest = 10'100;  // browsers open no 10080
  const std::uint16_t end = first_given_away() > lowest + 1000 ? first_given_away() : 32768;
  std::random_device random;
  std::uniform_int_distribution<int> any(lowest, end - 1);
  for (int attempt = 0; attempt < 1000; ++attempt) {
    const auto port = static_cast<std::uint16_t>(any(random));
    // Nobody here serves UDP. Who has the port there has it reserved, until his process ends.
    Socket reservation(SOCK_DGRAM);
    if (!reservation.bind_to(port) || !Socket(SOCK_STREAM).bind_to(port)) continue;
    reservation.keep_open();
    return std::to_string(port);
  }
  throw std::runtime_error("no free port");
}

void keep_port(const std::string& port) {
  Socket kept(SOCK_STREAM);
  if (kept.allow_reuse() && kept.bind_to(static_cast<std::uint16_t>(std::stoi(port))))
    kept.keep_open();
}

bool is_open(const std::string& port) {
  return Socket(SOCK_STREAM).connect_to(static_cast<std::uint16_t>(std::stoi(port)));
}

}  // namespace quorate::testing
