// [web] in node.toml: where the node's status page and its metrics are.

#pragma once

#include <cstdint>
#include <string>

namespace quorate::config {

struct WebSettings {
  std::string host;
  std::uint16_t port = 0;
  // Whoever reaches the address may read them. Without this word it must be a loopback address.
  bool is_public = false;

  friend bool operator==(const WebSettings&, const WebSettings&) = default;
};

}  // namespace quorate::config
