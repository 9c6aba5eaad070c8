// Where somebody listens or is reached, as people write it: one reader for every file and option.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "crypto/base/result.h"

namespace quorate::settings {

struct Address {
  std::string host;  // a name, or an IP address without brackets
  std::uint16_t port = 0;

  std::string text() const;  // `127.0.0.1:7201`, `[::1]:7201`
  // 0.0.0.0 or ::, where one may listen: on every address of the machine. Nobody is reached there.
  bool is_every_address() const;
  friend bool operator==(const Address&, const Address&) = default;
};

// Without brackets nobody can tell where an IPv6 address ends and its port begins. Files that were
// read before this was minded may have none: then all after the last colon is the port.
enum class Brackets : unsigned char { needed, may_be_missing };

// `HOST:PORT` or `[IPV6]:PORT`, with or without `tcp://` before it; port 1 to 65535. Otherwise
// `malformed`.
Result<Address> parse_address(std::string_view text, Brackets brackets = Brackets::needed);

}  // namespace quorate::settings
