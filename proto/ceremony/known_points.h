// The points of records and proposals are the same few, in each step and in each node's description:
// checking them anew each time was half of what a refresh cost its leader.

#pragma once

#include "crypto/ed25519/point.h"

namespace quorate::ceremony {

// Point::parse(), which remembers some that it has accepted. For public points only.
[[nodiscard]] Result<ed25519::Point> parse_known_point_vartime(ByteView encoded);

}  // namespace quorate::ceremony
