// Ports on loopback, and Unix sockets.

#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "crypto/base/result.h"

namespace quorate::dev {

// That many different ports that nobody listens on now. `io`.
[[nodiscard]] Result<std::vector<std::uint16_t>> free_ports(std::size_t count);

// Whether a node could listen there now.
[[nodiscard]] bool is_free(std::uint16_t port);

// Whether a connection is taken there.
[[nodiscard]] bool is_listening(std::uint16_t port);
[[nodiscard]] bool is_listening(const std::filesystem::path& socket);

[[nodiscard]] bool is_ip_address(const std::string& text);

}  // namespace quorate::dev
