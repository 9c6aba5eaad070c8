#include "proto/attestation/decision.h"

#include "crypto/base/invariant.h"
#include "proto/attestation/log_line.h"

namespace quorate::attestation {

std::string_view name(Reason reason) {
  switch (reason) {
    case Reason::malformed: return "malformed";
    case Reason::too_large: return "too_large";
    case Reason::bundle_expired: return "bundle_expired";
    case Reason::rule_unmet: return "rule_unmet";
    case Reason::audience: return "audience";
    case Reason::not_yet: return "not_yet";
    case Reason::expired: return "expired";
    case Reason::life: return "life";
    case Reason::bundle_old: return "bundle_old";
    case Reason::revocation_stale: return "revocation_stale";
    case Reason::possession: return "possession";
    case Reason::resource: return "resource";
    case Reason::replay: return "replay";
    case Reason::revoked: return "revoked";
  }
  QUORATE_INVARIANT(false);
}

std::set<std::string> Decision::vouched() const {
  std::set<std::string> out;
  for (const RootReport& root : roots) {
    if (root.vouched) out.insert(root.name);
  }
  return out;
}

std::set<std::string> Decision::missing() const {
  std::set<std::string> out;
  for (const RootReport& root : roots) {
    if (!root.vouched) out.insert(root.name);
  }
  return out;
}

std::string to_json(const Decision& decision) { return LogLine(decision).json(); }

}  // namespace quorate::attestation
