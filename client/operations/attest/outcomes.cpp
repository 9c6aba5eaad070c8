#include "client/operations/attest/outcomes.h"

#include <algorithm>

#include "client/home/file.h"
#include "client/home/request_file.h"
#include "crypto/base/hex.h"
#include "platform/text/joined.h"
#include "proto/statement/dsse.h"

namespace quorate::operations {
namespace {

constexpr std::size_t digits_of_names = 16;

Path request_file(const home::Home& home, ByteView statement) {
  const std::string id = to_hex(statement::request_id(statement));
  return home.requests() / (id.substr(0, digits_of_names) + ".request");
}

Path attestation_file(const home::Home& home, const attestation::Envelope& envelope) {
  const Bytes pae = statement::pae(envelope.payload_type, envelope.payload);
  const std::string document = to_hex(layout::document(pae));
  return home.requests() / (document.substr(0, digits_of_names) + ".json");
}

std::string advice(const attest::Gathered& gathered) {
  const auto has = [&](std::string_view code) {
    return std::ranges::any_of(gathered.roots,
                               [&](const attest::RootOutcome& root) { return root.code == code; });
  };
  if (gathered.lacks_only_reach) {
    return "start the nodes that are missing, or ask their operators; `quorate status` shows them";
  }
  if (has(name(Code::unknown_root))) {
    return "--quorum names the client home of a quorum that has the missing root";
  }
  if (has(name(Code::field_not_allowed))) {
    return "the reason says what the nodes expect; correct --sub, --profile, --aud, --res or --act";
  }
  if (has(name(Code::key_unknown))) {
    return "--vouch names the key of a person who vouches; it may also be in an ssh-agent";
  }
  return "ask for something that the roots allow, or ask their operators to change the profile in "
         "policy.toml";
}

CommandError rule_unmet(const attest::Gathered& gathered) {
  const std::string vouched = format_vouchers(gathered);
  CommandError out{
      gathered.lacks_only_reach ? Exit::too_few : Exit::refused,
      gathered.lacks_only_reach ? std::string(name(Code::too_few_nodes)) : "rule_unmet",
      "the policy's rule is not met: vouched for by " +
          (vouched.empty() ? std::string("none of the roots") : vouched + " alone"),
      advice(gathered)};
  for (const attest::RootOutcome& root : gathered.roots) {
    const std::string code = root.code.empty() ? std::string(attest::name(root.kind)) : root.code;
    out.nodes.push_back({root.root, code, root.reason});
  }
  return out;
}

}  // namespace

std::string format_outcome(const attest::RootOutcome& root) {
  std::string out(attest::name(root.kind));
  if (root.kind != attest::RootOutcome::Kind::vouched) {
    if (!root.code.empty()) out += ": " + root.code;
    return root.reason.empty() ? out : out + ": " + root.reason;
  }
  std::vector<std::string> signers;
  for (const coordinator::NodeReport& node : root.nodes) {
    const bool has_approved = node.verdict && node.verdict->decided() != nullptr &&
                              node.verdict->decided()->decision == record::Decision::approve;
    if (has_approved) signers.push_back(node.name);
  }
  return signers.empty() ? out : out + " (" + joined(signers) + ")";
}

std::string format_vouchers(const attest::Gathered& gathered) {
  std::vector<std::string> names;
  for (const attest::RootOutcome& root : gathered.roots) {
    if (root.kind == attest::RootOutcome::Kind::vouched) names.push_back(root.root);
  }
  return joined(names);
}

CommandResult<CommandError> shortfall_of(const home::Home& home, const attest::Gathered& gathered,
                                         const Path& policy_file) {
  CommandError problem = rule_unmet(gathered);
  std::string approvals;
  for (const attest::RootOutcome& root : gathered.roots) {
    if (root.request.empty()) continue;
    QUORATE_TRY(const request::Request request, request::decode(root.request));
    const Path file = request_file(home, request.statement);
    QUORATE_CHECK(home::write_request(file, request, home::Existing::replace));
    approvals +=
        (approvals.empty() ? "`quorate approve " : "` and `quorate approve ") + file.string();
  }
  if (approvals.empty()) return problem;
  const Path begun = attestation_file(home, gathered.envelope);
  QUORATE_CHECK(home::write_file(begun, attestation::write(gathered.envelope) + "\n", 0600,
                                 home::Existing::replace));
  problem.exit = Exit::refused;
  problem.code = "pending";
  problem.next = "the approvers that the nodes name run " + approvals +
                 "`, then `quorate attest --policy " + policy_file.string() + " --from " +
                 begun.string() + " -o OUT`";
  problem.file = begun.string();
  return problem;
}

Result<std::vector<request::Evidence>> kept_approvals(const home::Home& home,
                                                      const Bytes& statement) {
  std::vector<request::Evidence> approvals;
  const Path file = request_file(home, statement);
  std::error_code ignored;
  if (!std::filesystem::exists(file, ignored)) return approvals;
  QUORATE_TRY(const request::Request kept, home::read_request(file));
  for (const request::Evidence& one : kept.evidence) {
    if (one.type == request::approval) approvals.push_back(one);
  }
  return approvals;
}

}  // namespace quorate::operations
