// A home's roster with what was learned, as a file for a newcomer.

#pragma once

#include <string>

#include "client/home/learned.h"

namespace quorate::roster {

enum class Retired { left_out, kept };  // an auditor needs them

// Text that home::parse_roster() accepts. A node has the address at which it last answered. A learned
// node whose address or key another node has too stands in a comment only: the newcomer learns it from
// its card.
std::string hand_out(const home::Roster& written, const home::Learned& learned, Retired retired);

}  // namespace quorate::roster
