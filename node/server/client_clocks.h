// A node has no second clock. Its clients say what time they have, and so it can tell its operator
// that it differs from them. That is a warning and no more: no verdict depends on it.

#pragma once

#include <map>
#include <optional>

#include "node/core/core.h"

namespace quorate::node {

class ClientClocks {
 public:
  static constexpr std::uint64_t remembered_ms = std::uint64_t{10} * 60'000;

  // Only the clients of node.toml get this far, so they are few.
  void hear(const ed25519::Point& client, std::uint64_t time_s, const Now& now);

  // Where more than half of the clients that were heard lately are ahead of this node, or behind it.
  std::optional<health::Fault> fault(const Now& now) const;

 private:
  struct Heard {
    std::uint64_t time_s;
    std::uint64_t at_ms;  // of the clock that is never set
  };
  std::map<ed25519::Point, Heard> heard_;
};

}  // namespace quorate::node
