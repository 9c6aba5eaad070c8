#include "client/cli/attest/format_attest.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/describe.h"
#include "proto/statement/dsse.h"
#include "proto/statement/statement.h"
#include "proto/statement/to_be_signed.h"

namespace quorate::cli {

using attest::RootOutcome;

namespace {

std::string roots_that_are(const attest::Gathered& gathered, RootOutcome::Kind kind) {
  std::string out;
  for (const RootOutcome& root : gathered.roots) {
    if (root.kind == kind) out += (out.empty() ? "" : ", ") + root.root;
  }
  return out;
}

// The nodes of a quorum that agreed, or the one whose word it is.
std::string signers_of(const RootOutcome& root) {
  std::string out;
  for (const coordinator::NodeReport& node : root.nodes) {
    const bool has_approved = node.verdict && node.verdict->decided() != nullptr &&
                              node.verdict->decided()->decision == record::Decision::approve;
    if (has_approved) out += (out.empty() ? "" : ", ") + node.name;
  }
  return out;
}

std::string what_it_did(const RootOutcome& root) {
  std::string out(attest::name(root.kind));
  if (root.kind == RootOutcome::Kind::vouched) {
    const std::string signers = signers_of(root);
    return signers.empty() ? out : out + " (" + signers + ")";
  }
  if (!root.code.empty()) out += ": " + root.code;
  if (!root.reason.empty()) out += ": " + root.reason;
  return out;
}

std::string advice(const attest::Gathered& gathered) {
  const auto has = [&](std::string_view code) {
    return std::ranges::any_of(gathered.roots,
                               [&](const RootOutcome& root) { return root.code == code; });
  };
  if (gathered.lacks_only_reach) {
    return "start the nodes that are missing, or ask their operators; `quorate status` shows them";
  }
  if (has(name(Code::unknown_root))) {
    return "--quorum names the client home of a quorum that has the missing root";
  }
  if (has(name(Code::field_not_allowed))) {
    return "the reason says what the nodes would have written: --sub, --profile, --aud, --res and "
           "--act change it";
  }
  if (has(name(Code::key_unknown))) {
    return "--vouch names the key of a person who vouches; it may also be in an ssh-agent";
  }
  return "ask for what the roots allow, or their operators to change the profile in policy.toml";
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

std::string formatted(const RootOutcome& root) { return root.root + ": " + what_it_did(root); }

std::string formatted(const attest::Gathered& gathered) {
  std::string out = "vouched for by " + roots_that_are(gathered, RootOutcome::Kind::vouched);
  const auto access = statement::parse_signed_access(gathered.envelope.payload);
  if (access) out += ", until " + statement::utc(access->access.exp);
  out += "\n";
  std::size_t width = 0;
  for (const RootOutcome& root : gathered.roots) width = std::max(width, root.root.size());
  for (const RootOutcome& root : gathered.roots) {
    out += "  " + padded(root.root, width) + "  " + what_it_did(root) + "\n";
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

CommandError error_of(const attest::Gathered& gathered) {
  const std::string vouched = roots_that_are(gathered, RootOutcome::Kind::vouched);
  CommandError out{
      gathered.lacks_only_reach ? Exit::too_few : Exit::refused,
      gathered.lacks_only_reach ? std::string(name(Code::too_few_nodes)) : "rule_unmet",
      "the policy's rule is not met: vouched for by " +
          (vouched.empty() ? std::string("none of the roots") : vouched + " alone"),
      advice(gathered)};
  for (const RootOutcome& root : gathered.roots) {
    const std::string code = root.code.empty() ? std::string(attest::name(root.kind)) : root.code;
    out.nodes.push_back({root.root, code, root.reason});
  }
  return out;
}

}  // namespace quorate::cli
