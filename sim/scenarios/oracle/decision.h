// P12: a second evaluator lets in exactly those whom a gateway lets in. It is slow, and was written
// for nothing but this (sim/scenarios/gateway/slow_gateway.h).

#pragma once

#include <optional>
#include <string>

#include "proto/attestation/decision.h"
#include "sim/scenarios/gateway/gateway.h"
#include "sim/scenarios/gateway/slow_gateway.h"

namespace quorate::sim {

// What is wrong with a gateway's decision, in words. `second` must be told of every call in its
// turn: it remembers by itself who was there.
std::optional<std::string> find_wrong_decision(SlowGateway& second, const GatewayCall& call,
                                               const attestation::Decision& decision);

}  // namespace quorate::sim
