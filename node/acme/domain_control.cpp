#include "node/acme/domain_control.h"

#include <algorithm>

#include "crypto/base/plant.h"

namespace quorate::node {

Status check_own_stamp(const acme::Order& order, const ed25519::Point& self) {
  if (QUORATE_PLANTED(stamp_unchecked) || acme::has_stamp_of(order, self)) return Done{};
  return fail(Code::order_invalid,
              "this node has not stamped the order: the ACME front end sent it without this node's "
              "stamp; create a new order");
}

Status check_validators(const acme::Evidence& evidence, const ed25519::Point& self,
                        const ceremony::MemberSet& members, const Demand& demand) {
  // Those that are no members count for nothing, but would be stored with the approval.
  if (evidence.validations.size() > 2 * members.members.size()) {
    return fail(Code::evidence_malformed,
                "the ACME evidence lists more than twice as many nodes as the root has members; "
                "the ACME front end is faulty or malicious, so tell its operator");
  }
  QUORATE_CHECK(acme::verify_validation_results(evidence));
  const auto is_member = [&](const acme::Identity& validator) {
    return std::ranges::any_of(members.members, [&](const ceremony::Member& member) {
      return member.identity.bytes() == validator;
    });
  };
  const std::vector<acme::Identity> counted =
      acme::counted_validators(evidence, is_member, demand.methods);
  if (std::ranges::count(counted, self.bytes()) == 0 && !QUORATE_PLANTED(own_sighting_unchecked)) {
    return fail(
        Code::control_unproven,
        "this node has not validated every name itself, by a method that its profile allows");
  }
  if (counted.size() >= demand.views) return Done{};
  return fail(
      Code::control_unproven,
      "this node needs " + std::to_string(demand.views) +
          " members that validated every name by a method that its profile allows, and has " +
          std::to_string(counted.size()));
}

}  // namespace quorate::node
