// The three kinds of probe. Each blocks its thread until it has the answer or the deadline is over,
// and any number may run at once. An Error is the prober's own fault; what a stranger did wrong is
// an Answer.

#pragma once

#include "crypto/base/result.h"
#include "node/prober/socket.h"
#include "proto/acme/probe.h"

namespace quorate::prober {

// By ask_plainly(), or else with a new context of libunbound, so without a cache. It never asks the
// system's resolvers or the root servers.
Result<probe::Answer> perform(const probe::Query& query, const Deadline& deadline);
// Without a proxy, and without looking any name up.
Result<probe::Answer> perform(const probe::Get& get, const Deadline& deadline);
Result<probe::Answer> perform(const probe::Handshake& handshake, const Deadline& deadline);

}  // namespace quorate::prober
