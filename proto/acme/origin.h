// The address of an ACME front end, as its settings and the commands that ask it give it.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "crypto/base/result.h"

namespace quorate::acme {

struct Origin {
  std::string url;
  std::string host;
  std::uint16_t port;
};
// `https://HOST` or `https://HOST:PORT`, or the same with `http`; a slash may follow. `malformed`.
Result<Origin> parse_origin(std::string_view text);

}  // namespace quorate::acme
