// What `quorate-node accept --all` shows. Replacing a node is one ceremony for each root, and an
// operator who must read the same change six times stops reading.

#pragma once

#include <string>
#include <vector>

#include "proto/ceremony/format.h"

namespace quorate::setup {

// Ceremonies of one kind with the same members, thresholds, warnings and administrators stand
// together: first what they share, then what each has of its own. No line of any is left out.
std::string ceremony_screen(const std::vector<ceremony::Shown>& ceremonies);

}  // namespace quorate::setup
