// A node's details on the wire: what one side writes and the other reads.

#pragma once

#include "crypto/base/result.h"
#include "proto/wire/details.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

// Refuses with `too_large` beyond the limits of details.h, and with `malformed` for a list that does
// not ascend, a hash of another size, a root or profile that is no name, and a text that is not
// printable ASCII. So all that it returns may be printed.
[[nodiscard]] Result<details::Details> decode(const v1::Details& message);

// decode() accepts the result, if roots and profiles are names. Lists are sorted and texts made
// printable. A list beyond its limit is left out whole, since a part of it would look like a
// difference between nodes.
v1::Details message_of(const details::Details& told);

// Leaves out of a description what keeps it from fitting a frame, in this order: the groups' members,
// the digests, the cards, all details.
void fit_description(v1::Answer& answer);

}  // namespace quorate::wire
