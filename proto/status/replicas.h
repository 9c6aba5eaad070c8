// A node's replicas in words: the same on the pages, in `quorate status` and at the node's machine.

#pragma once

#include <string>
#include <vector>

#include "proto/wire/health.h"

namespace quorate::status {

// Those that it reports. A replica without its database knows only how things were, so then every
// state is `unknown`.
std::vector<health::Replica> replicas_of(const health::Health& reported);

bool is_serving(const health::Replica& replica);

// `serving`, `silent for 3 min`, `waiting for proofs`. `server_s` is the clock of the database's server.
std::string format_state(const health::Replica& replica, std::uint64_t server_s);

// `a serving, b silent for 3 min`, each with its release where those differ.
std::string format_replicas(const std::vector<health::Replica>& replicas);

}  // namespace quorate::status
