// A home's roster with what was learned, as a file for a newcomer.

#pragma once

#include <string>

#include "client/home/learned.h"

namespace quorate::roster {

enum class Retired { left_out, kept };  // an auditor needs them

// Text that home::parse_roster() accepts. A node has the address at which it last answered. Whoever
// stands in a roster has a vote, so a learned node that never had one is named in a comment only. So is
// a learned node that shares its address or key with a retired one. The newcomer learns both from cards.
//
// Fails with `configuration`, and names both, if two nodes with votes have the same address or key:
// with one left out, too few would be a majority.
[[nodiscard]] Result<std::string> hand_out(const home::Roster& written,
                                           const home::Learned& learned, Retired retired);

}  // namespace quorate::roster
