#include "client/cli/attest/format_attest.h"

#include <algorithm>

#include "client/operations/attest/outcomes.h"
#include "crypto/base/hex.h"
#include "platform/text/joined.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/describe.h"
#include "proto/statement/dsse.h"

namespace quorate::cli {

using attest::RootOutcome;

namespace {

// Advice for denials that an outdated home can cause.
std::string next_step(const attestation::Decision& decision) {
  if (decision.is_allowed()) return {};
  if (decision.reason == attestation::Reason::bundle_old) {
    return "  next: `quorate trust update` fetches the newest trust bundle; an attestation that "
           "names an old one must be made again\n";
  }
  if (decision.reason == attestation::Reason::revocation_stale) {
    return "  next: `quorate trust update` fetches the newest revocation list; if that is overdue "
           "or missing, `quorate revoke --renew` makes a new one\n";
  }
  return {};
}

Json root_json(const RootOutcome& root) {
  Json nodes = Json::array();
  for (const coordinator::NodeReport& node : root.nodes) {
    const std::optional<Code> known = code_of_number(node.code);
    const bool is_refusal = node.conduct == coordinator::Conduct::refused && known.has_value();
    nodes.push_back({{"name", node.name},
                     {"code", is_refusal ? name(*known) : coordinator::name(node.conduct)},
                     {"reason", node.reason}});
  }
  return {{"name", root.root},
          {"outcome", attest::name(root.kind)},
          {"code", root.code},
          {"reason", root.reason},
          {"nodes", nodes}};
}

}  // namespace

std::string formatted(const attest::Gathered& gathered) {
  std::string out = "vouched for by " + format_vouchers(gathered);
  const auto access = statement::parse_signed_access(gathered.envelope.payload);
  if (access) out += ", until " + statement::utc(access->access.exp);
  out += "\n";
  std::size_t width = 0;
  for (const RootOutcome& root : gathered.roots) width = std::max(width, root.root.size());
  for (const RootOutcome& root : gathered.roots) {
    out += "  " + padded(root.root, width) + "  " + format_outcome(root) + "\n";
  }
  return out;
}

Json json_of(const attest::Gathered& gathered) {
  Json roots = Json::array();
  for (const RootOutcome& root : gathered.roots) roots.push_back(root_json(root));
  const Bytes pae = statement::pae(gathered.envelope.payload_type, gathered.envelope.payload);
  Json out = {{"document", to_hex(layout::document(pae))}, {"roots", roots}};
  const auto access = statement::parse_signed_access(gathered.envelope.payload);
  if (access) {
    out["jti"] = access->access.jti;
    out["req"] = to_hex(access->req);
    out["sub"] = access->access.sub_id;
    out["expires"] = access->access.exp;
  }
  return out;
}

std::string format_decision(const std::string& file, const attestation::Decision& decision) {
  std::string out = file + ": ";
  if (decision.is_allowed()) {
    out += "holds: " + decision.access->sub_id + " may " + decision.access->act + " " +
           decision.access->res + " until " + statement::utc(decision.access->exp) + "\n";
  } else {
    out +=
        "denied: " + std::string(attestation::name(decision.reason)) + ": " + decision.why + "\n";
  }
  std::size_t width = 0;
  for (const attestation::RootReport& root : decision.roots) {
    width = std::max(width, root.name.size());
  }
  for (const attestation::RootReport& root : decision.roots) {
    out += "  " + padded(root.name, width) + "  " +
           (root.vouched ? "vouches" : "does not vouch: " + root.why) + "\n";
  }
  if (!decision.not_checked.empty()) out += "  not checked: " + joined(decision.not_checked) + "\n";
  return out + next_step(decision);
}

}  // namespace quorate::cli
