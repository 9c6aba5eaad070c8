// The sections of the shared policy. Each is read by itself, so that one which a node can't use
// costs no other. Inside node/policy only.

#pragma once

#include "node/policy/profile.h"
#include "proto/changes/heads.h"

namespace quorate::policy {

// Adds to a local policy the sections that all entries of `head` have alike, and the groups that
// are always declared. Returns a sentence for each section that is left out, or that a local file
// keeps.
std::vector<std::string> add_shared_sections(const changes::Head& head, Contents& contents);

}  // namespace quorate::policy
