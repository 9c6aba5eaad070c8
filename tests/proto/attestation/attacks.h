// What somebody might bring to a gateway's door, each a sound attestation with one thing wrong, and
// the reason with which it is turned away.

#pragma once

#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/support/gateway_fixture.h"

namespace quorate::attestation {

using Call = std::function<Decision(testing::GatewayFixture&)>;
using Names = std::vector<std::string>;

struct Attack {
  std::string what;
  Reason reason;
  Call at;
};

// By subject, one file each.
std::vector<Attack> attacks_on_the_envelope();
std::vector<Attack> attacks_on_the_count();  // of roots
std::vector<Attack> attacks_with_other_signatures();
std::vector<Attack> attacks_on_the_statement();
std::vector<Attack> attacks_on_what_it_is_for();  // audience, resource, holder
std::vector<Attack> attacks_on_time();            // clocks, bundles, lists, replay

// --- for the tables

inline constexpr Reason unmet = Reason::rule_unmet;

// The statement is another one, and soundly signed.
inline Call saying(const std::function<void(nlohmann::json&)>& change) {
  return [=](testing::GatewayFixture& fixture) {
    change(fixture.statement);
    return fixture.decide();
  };
}

inline Call signed_by(const Names& signers) {
  return [=](testing::GatewayFixture& fixture) {
    fixture.signers = signers;
    return fixture.decide();
  };
}

}  // namespace quorate::attestation
