// [web] in node.toml: where the node's status page and its metrics are.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/base/result.h"

namespace quorate::config {

struct WebSettings {
  std::string host;
  std::uint16_t port = 0;
  // Whoever reaches the address may read them. Without this word it must be a loopback address.
  bool is_public = false;

  friend bool operator==(const WebSettings&, const WebSettings&) = default;
};

// Of a text that parse() accepts. None: nothing is served.
[[nodiscard]] Result<std::optional<WebSettings>> parse_web(std::string_view text,
                                                           const std::string& file);

}  // namespace quorate::config
