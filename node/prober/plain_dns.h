// One UDP exchange with a configured server. It costs far less than making a context of libunbound, and
// is all that most queries need. Each has its own socket and random id, and nothing is kept.

#pragma once

#include <optional>

#include "node/prober/deadline.h"
#include "proto/acme/answer.h"
#include "proto/acme/probe.h"

namespace quorate::prober {

// The records, or that there are none. Everything else is left to libunbound, by giving no answer: DNSSEC,
// aliases, delegations, truncation, errors, silence, and a packet that does not parse.
std::optional<probe::Answer> ask_plainly(const probe::Query& query, const Deadline& deadline);

}  // namespace quorate::prober
