#include "node/policy/explain.h"

#include "crypto/base/hex.h"
#include "proto/acme/finalize.h"
#include "proto/oidc/id_token.h"
#include "proto/oidc/id_token_verifier.h"
#include "proto/statement/release.h"
#include "proto/statement/x509.h"

namespace quorate::policy {
namespace {

constexpr std::string_view before_policy = "before any policy is asked";

// Verifies the tokens whose keys are at hand, and believes the others.
class BelievingTokens final : public statement::Tokens {
 public:
  BelievingTokens(const Policy& policy, oidc::Providers& providers, std::uint64_t now_s)
      : policy_(policy),
        providers_(providers),
        verifier_(
            providers, {now_s, 0},
            [&policy](const std::string& issuer, const std::string& subject) {
              return policy.person_of_token(issuer, subject);
            },
            [](std::string_view /*token*/) { return false; }) {}

  Result<statement::TokenFacts> validate_token(std::string_view token,
                                               std::string_view nonce) const override {
    Result<statement::TokenFacts> facts = verifier_.validate_token(token, nonce);
    if (facts || facts.error().code != Code::provider_pending) return facts;
    QUORATE_TRY(oidc::Token parsed, oidc::Token::parse(token));
    const oidc::Issuer* issuer = providers_.issuer_of(parsed);
    if (issuer == nullptr) return facts;
    believed_ = issuer->name;
    std::string person = policy_.person_of_token(issuer->name, parsed.subject);
    return oidc::facts_of(std::move(parsed), *issuer, std::move(person));
  }
  // The issuer whose token was not verified; empty for none.
  const std::string& believed() const { return believed_; }

 private:
  const Policy& policy_;
  oidc::Providers& providers_;
  oidc::Verifier verifier_;
  mutable std::string believed_;
};

Status explain_order(Explanation& out, const Policy& policy, const statement::Request& request,
                     const statement::Statement& statement, std::uint64_t now_s) {
  out.not_checked.emplace_back(
      "whether this node accepted the order and validated its names, and which other nodes' "
      "results count");
  QUORATE_TRY(const acme::Evidence evidence, acme::evidence_in(request));
  QUORATE_CHECK(acme::verify_validation_results(evidence));
  QUORATE_CHECK(acme::check_request(evidence, request.statement));
  out.requester = policy.person_of_account(acme::thumb(evidence.order.terms.account));
  QUORATE_CHECK(statement::decode(request.statement));
  const statement::VerifiedEvidence verified{out.requester, {}, {}};
  Facts facts{statement, verified, now_s};
  facts.request_path = RequestPath::finalize;
  out.decision = policy.evaluate(facts, NoLimits());
  return Done{};
}

Status explain_into(Explanation& out, const Policy& policy,
                    const std::map<std::string, std::string>& pinned,
                    const statement::Request& request, std::uint64_t now_s) {
  QUORATE_TRY(const statement::Statement statement, statement::parse(request.statement));
  out.request_id = to_hex(statement::request_id(request.statement));
  QUORATE_CHECK(statement::check_time(statement, now_s));
  QUORATE_CHECK(statement::check_lifetime(statement));
  if (is_root_certificate(statement.kind)) {
    return fail(Code::profile_unknown,
                "no profile decides a request for a root's own certificate: the running node signs "
                "it for the administrators of node.toml");
  }
  if (has_names(statement.kind))
    out.not_checked.emplace_back("which names were released before (final_after)");
  if (holder_of(statement) != nullptr)
    out.not_checked.emplace_back(
        "the root's constraints: its scope, its subject, whether it has issuing CAs");
  if (statement::has_acme(request)) return explain_order(out, policy, request, statement, now_s);
  oidc::Providers providers;
  QUORATE_CHECK(providers.configure(policy.issuers(), pinned));
  const BelievingTokens tokens(policy, providers, now_s);
  const Result<statement::VerifiedEvidence> verified =
      statement::validate_evidence(request, statement, policy, tokens);
  if (!tokens.believed().empty()) {
    out.not_checked.push_back("the token's signature: the keys of " + tokens.believed() +
                              " are fetched by the running node only");
  }
  if (!verified) return Unexpected(verified.error());
  out.requester = verified->person;
  QUORATE_CHECK(statement::decode(request.statement));

  out.decision = policy.evaluate(Facts{statement, *verified, now_s}, NoLimits());
  for (const std::size_t index : out.decision.approvals) {
    out.approved_by.push_back(verified->approvers[index].person);
  }
  return Done{};
}

std::string line(const std::string& label, const std::string& text) {
  constexpr std::size_t column = 15;
  return label + std::string(column - label.size(), ' ') + text + "\n";
}

}  // namespace

Explanation explain(const Policy& policy, const std::map<std::string, std::string>& pinned,
                    const statement::Request& request, std::uint64_t now_s) {
  Explanation out;
  out.not_checked = {"the node's roots, and whether another request has the serial",
                     "how often the profile was used (rates)",
                     "the revocation lists and bundles that the node holds"};
  if (const Status status = explain_into(out, policy, pinned, request, now_s); !status) {
    out.decision.status = Unexpected(status.error());
    out.decision.rule = before_policy;
  }
  return out;
}

std::string decision_keyword(const Decision& decision) {
  if (decision.status) return "approve";
  return decision.is_pending() ? "pending" : "refuse";
}

std::string formatted(const Explanation& explanation) {
  const Decision& decision = explanation.decision;
  std::string out = line("decision", decision_keyword(decision));
  if (!decision.status) {
    const Error& error = decision.status.error();
    out += line("code", std::to_string(number(error.code)) + " " + std::string(name(error.code)));
    out += line("reason", error.message);
  }
  out += line("decided by", decision.rule);
  if (!decision.profile_name.empty()) {
    out += line("profile", decision.profile_name + " " + to_hex(decision.profile));
  }
  if (!explanation.requester.empty()) out += line("requester", explanation.requester);
  for (const std::string& person : explanation.approved_by) out += line("approved by", person);
  if (!explanation.request_id.empty()) out += line("request", explanation.request_id);
  for (const std::string& item : explanation.not_checked) out += line("not looked at", item);
  return out;
}

}  // namespace quorate::policy
