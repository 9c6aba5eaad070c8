// The letters of a node's inbox on the wire: what one side writes and the other reads.

#pragma once

#include <vector>

#include "crypto/base/result.h"
#include "proto/wire/letter.h"
#include "proto/wire/quorate.pb.h"

namespace quorate::wire {

// Refuses with `too_large` beyond the limits of letter.h, and with `malformed` for an id of another
// size or one that stands twice, an unknown state, a root or profile that is no name (the profile may
// be empty), a time after the year 9999, and a text that is not printable ASCII. So all texts that it
// returns may be printed. The caller checks that `request` decodes and has the letter's id.
[[nodiscard]] Result<std::vector<inbox::Letter>> decode(const v1::Letters& message);

// Makes texts printable, and shortens the lists of names, each letter's alike, until the answer fits
// a frame. Takes at most inbox::most_letters.
v1::Letters message_of(const std::vector<inbox::Letter>& letters);

}  // namespace quorate::wire
