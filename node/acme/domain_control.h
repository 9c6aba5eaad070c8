// Whether this node itself stamped an order and saw its names, and enough other members saw them
// too. Other members' word alone is not enough: whoever has stolen their identity keys can give it.

#pragma once

#include "proto/acme/evidence.h"
#include "proto/ceremony/proposal.h"

namespace quorate::node {

// `order_invalid`. The stamps of others are not verified.
Status check_own_stamp(const acme::Order& order, const ed25519::Point& self);

// What this node's profile asks of witnesses.
struct Demand {
  acme::Methods methods;
  std::uint32_t views;
};

// `evidence_malformed` for more than twice as many witnesses as members; `signature_invalid` for
// any wrong validation result; then `control_unproven`.
Status check_validators(const acme::Evidence& evidence, const ed25519::Point& self,
                        const ceremony::MemberSet& members, const Demand& demand);

}  // namespace quorate::node
