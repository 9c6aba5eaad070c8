// A node's replicas as they travel in its health: docs/protocol/clients.md, "Replicas".

#pragma once

#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/wire/health.h"

namespace quorate::health {

// No bytes for no replicas. The list comes from a database that others can edit, so it is made to
// fit: texts become printable and are cut, a state that is no word becomes `unknown`, and of one
// name, or beyond `most_replicas`, the one that answers is kept before others.
Bytes encode_replicas(std::vector<Replica> replicas);

// Refuses with `malformed`, `too_large`. Names ascend strictly, and all texts are printable.
[[nodiscard]] Result<std::vector<Replica>> decode_replicas(ByteView bytes);

}  // namespace quorate::health
