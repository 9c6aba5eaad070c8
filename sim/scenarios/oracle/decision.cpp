#include "sim/scenarios/oracle/decision.h"

namespace quorate::sim {

std::optional<std::string> find_wrong_decision(SlowGateway& second, const GatewayCall& call,
                                               const attestation::Decision& decision) {
  const std::string objection = second.admit(call.envelope);
  if (decision.is_allowed() == objection.empty()) return std::nullopt;
  const std::string trick = " (trick: " + std::string(call.trick) + ")";
  return decision.is_allowed() ? "let somebody in who may not come in: " + objection + trick
                               : "turned somebody away who may come in: " + decision.why + trick;
}

}  // namespace quorate::sim
