// The same door twice: as proto/attestation sees it, and as the slow gateway does.

#pragma once

#include "sim/scenarios/gateway/slow_gateway.h"
#include "tests/support/gateway_fixture.h"

namespace quorate::testing {

using sim::SlowGateway;
using sim::SlowRule;

// Five quorums, and the rule that is given; alice asks to read, and all that the gateway knows is
// as in GatewayFixture. Statements may be used more than once.
SlowGateway slow_gateway(SlowRule rule, std::size_t distinct_operators);
void set_policy(GatewayFixture& fixture, const SlowGateway& gateway);

// The five.
inline constexpr const char* quorum_names[] = {"asia", "eu", "eve", "oceania", "us"};

}  // namespace quorate::testing
