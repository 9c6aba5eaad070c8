// `RequestValidator` decides whether this node agrees to sign a request. It trusts neither the
// client nor the other nodes to have checked anything, and it builds the bytes to be signed from
// the statement itself. The checks run in this order, and the first failure decides the refusal:
// - Form: the request parses, suits the root, is current, and reuses no SSH serial.
// - Authentication: the evidence (SSH signatures, ID tokens or ACME results) identifies a
//   requester.
// - The statement's fields are valid, and within the constraints of an X.509 root.
// - Neither the requester nor the request is revoked.
// - Authorization: a profile of the policy allows the request, and the required approvals are
//   present.
//
// Two kinds of statement are authorized without a profile: a root's own certificate
// (administrator_checks.cpp) and a signed change (operator_checks.cpp).
//
// Validation writes nothing to the database. `VerdictWriter` persists the result.

#pragma once

#include <optional>
#include <vector>

#include "node/acme/domain_control.h"
#include "node/core/policy_in_force.h"
#include "node/core/rate_limits.h"
#include "node/core/root_certificates.h"
#include "node/ledger/stored_verdicts.h"
#include "proto/ledger/receipt.h"
#include "proto/statement/evidence.h"

namespace quorate::node {

// Sanitizes a refusal reason, which is shown to people and hashed into the verdict. The message is
// cut to `ledger::reason_limit`, and each byte that is not printable ASCII becomes '?'.
std::string as_reason(std::string message);

// Fails with `unknown_kind` if the root's purpose does not cover the statement's kind, and with
// `unknown_root` if the statement calls the root by another name.
Status check_fits_root(const statement::Statement& stmt, const ceremony::EpochRecord& root);

// Returns the challenge methods that an ACME profile allows, and how many members must validate
// each name.
Demand demand_of(const policy::AcmeRules& rules, const ceremony::MemberSet& members);

// Returns the name under which a person is known whose key is in node.toml but not in the policy.
// It has a suffix that keeps the person from matching a member of any policy group.
std::string node_toml_name(const std::string& person);
// Whether `node_toml_name()` made this name.
bool is_node_toml_name(std::string_view name);

// The working state and result of validating one request. The fields are filled in as the checks
// proceed, so later ones are unset after an early failure.
struct RequestEvaluation {
  ByteArray<32> client{};
  bool is_of_guest = false;
  bool is_trial = false;  // `requester` is unauthenticated, so never sign or record this
  policy::RequestPath request_path = policy::RequestPath::direct;
  statement::Request request;
  encoding::Hash statement_id{};  // the id to which evidence is bound
  // The verdict's id. It equals `statement_id`, except for minisign's second signature.
  encoding::Hash request_id{};
  Bytes first;  // minisign's first signature, if the second is requested
  std::optional<statement::Statement> statement;
  // This node's earlier verdicts on the request, for any requester, oldest first. For minisign's
  // second signature, `earlier_of_first` has the verdicts on the first.
  std::vector<StoredVerdict> earlier;
  std::vector<StoredVerdict> earlier_of_first;
  std::optional<std::uint64_t> serial;  // SSH certificates only
  // Set once an SSH signature, ID token or ACME evidence (type 1, 3 or 5) has been verified.
  std::optional<statement::VerifiedEvidence> requester;
  // A claim is a change that redeems an invitation. The node remembers each claim that it signs, in
  // the table of released names, so that it signs only one per invitation.
  struct Claim {
    RootId stored_under;
    std::string invitation;
    std::string change_id;
  };
  std::optional<Claim> claim{};
  policy::Decision decision{};
  bool was_approved = false;  // approved before under any policy, so already charged
  // An earlier approving verdict on this request that is still valid and is being reused.
  std::optional<StoredVerdict> stored_approval{};
  Bytes to_be_signed;  // the message to sign; may be set even if `status` is an error
  Status status;       // success means that the request is approved

  bool is_pending() const { return !status && status.error().code == Code::approval_missing; }
  // Returns true if the request is pending, or was refused only because one of its approvals does
  // not count.
  bool lacks_only_approvals() const;
  ledger::Decision outcome() const {
    if (status) return ledger::Decision::approve;
    return is_pending() ? ledger::Decision::pending : ledger::Decision::refuse;
  }
  std::uint16_t code() const { return status ? std::uint16_t{0} : number(status.error().code); }

  bool waits_for_provider() const {
    return !status && status.error().code == Code::provider_pending;
  }
  // Builds the response for an unapproved request, including the verdict if one was written.
  Refused refused() const;
  std::uint32_t wait_s = 0;  // retry delay for `rate_limited` and `busy`

  encoding::Hash lists{};  // hash of the revocation lists in force during validation

  // Set by `VerdictWriter` when it writes or reuses a verdict. The signature is all zeros until
  // `Journal::sign()` is called.
  std::optional<ledger::SignedVerdict> verdict{};
  std::uint64_t leaf = 0;
  ByteArray<16> reason_salt{};
};

class RequestValidator {
 public:
  struct Time {
    std::uint64_t wall_ms;       // never earlier than the newest ledger record
    std::uint64_t monotonic_ms;  // for cached provider keys and rate limits
  };
  struct RefusedCrl {
    Code code;
    std::uint64_t at_ms;
  };

  RequestValidator(const config::NodeConfig& config, const ed25519::Point& self,
                   store::Store& store, const Journal& journal, StoredVerdicts& verdicts,
                   revocation::TrustStore& trust_store, PolicyInForce& in_force, const Roots& roots)
      : config_(config),
        self_(self),
        store_(store),
        journal_(journal),
        verdicts_(verdicts),
        trust_store_(trust_store),
        in_force_(in_force),
        roots_(roots) {}

  // Validates a request for signing. It also notes the health faults that only a request can
  // reveal: a refused CRL, and outdated pinned keys.
  [[nodiscard]] RequestEvaluation validate(const Root& root, const ed25519::Point& client,
                                           const SignCall& call, const Time& time);
  // Validates a request as if it were to be signed in the current epoch, without charging the
  // policy's limits or noting faults. The decision is in `RequestEvaluation::status`. The method
  // itself fails if the root cannot sign, if the clock is behind, or with `provider_pending`.
  Answered<RequestEvaluation> validate_unsigned(const ed25519::Point& client, const Bytes& request,
                                                const RootId& root_id, const Now& now);
  // Does a dry run of a request without evidence, as if `person` had signed it with `key`.
  Status validate_trial(const std::string& person, const ssh::PublicKey& key, const Bytes& request,
                        const Root& root, const Now& now);
  // Checks an ACME order against revocations, the root's constraints and the policy, and returns
  // its profile's rules. `trial` is the statement that the order would lead to. Control of the
  // names is not checked here.
  Answered<const policy::AcmeRules*> validate_order(const acme::OrderParams& params,
                                                    const statement::Statement& trial,
                                                    const Now& now);

  // Both methods check the person's name and, if given, the key against the trusted revocation
  // lists.
  Result<bool> is_revoked(const std::string& person, const std::optional<ssh::PublicKey>& key);
  Status check_not_revoked(const std::string& person,
                           const std::optional<ssh::PublicKey>& key = std::nullopt);

  // Returns whether statements of this kind may need the agreement of this node's own operator.
  // Always false on a node that follows no root.
  bool is_for_operators(statement::Kind kind) const;
  // Returns whether the person is in the group `operators`, or is an operator whom only node.toml
  // names. Always false on a node that follows no root.
  bool is_operator(const std::string& person) const;

  // Returns a job that builds the long CRL or KRL that the call needs, if any. The request is
  // neither authenticated nor authorized at this point.
  std::optional<containers::BackgroundJob> job_before(const Call& call);
  // The roots whose last CRL was refused.
  const std::map<RootId, RefusedCrl>& refused_crls() const { return refused_crls_; }

 private:
  // Maps each protected revocation entry to a description for error messages.
  using ProtectedEntries = std::map<std::pair<statement::RevocationType, std::string>, std::string>;

  Status validate_into(RequestEvaluation& evaluation, const Root& root, const SignCall& call,
                       const Time& time);
  Status validate_format(RequestEvaluation& evaluation, const Root& root, const SignCall& call,
                         std::uint64_t time_ms);
  Status identify_requester(RequestEvaluation& evaluation, const Time& time);
  Status identify_subscriber(RequestEvaluation& evaluation, const Root& root, const Time& time);
  Status validate_requester(RequestEvaluation& evaluation, const Root& root, const Time& time);
  Status check_requester_not_revoked(const RequestEvaluation& evaluation);
  Status check_names(const requester::Credential& credential);
  Status find_stored_approval(RequestEvaluation& evaluation, std::uint64_t time_ms);
  Status validate_policy(RequestEvaluation& evaluation, std::uint64_t time_ms,
                         policy::ListAdds adds);
  Status validate_list(RequestEvaluation& evaluation, std::uint64_t time_ms);
  Result<Bytes> to_be_signed(const RequestEvaluation& evaluation);
  void note_crl(const RequestEvaluation& evaluation, const Root& root, std::uint64_t now_ms);

  // The following are defined in administrator_checks.cpp.
  Status validate_self_signature(RequestEvaluation& evaluation, const Root& root,
                                 std::uint64_t time_ms);
  // Counts the distinct, unrevoked persons who have `role` in node.toml, and who signed the request
  // or a currently valid approval of it.
  Result<std::size_t> count_agreeing(const statement::VerifiedEvidence& verified,
                                     config::PersonRole role, std::uint64_t now_s);
  Result<ProtectedEntries> protected_entries();
  Status check_protected(const RequestEvaluation& evaluation,
                         const std::vector<statement::RevocationEntry>& added, std::uint64_t now_s);

  // The following are defined in operator_checks.cpp.
  Status identify_among_operators(RequestEvaluation& evaluation, const statement::Tokens& tokens,
                                  std::uint64_t now_s);
  Status check_own_operator(const RequestEvaluation& evaluation, const std::string& action,
                            std::uint64_t now_s);
  Status validate_change(RequestEvaluation& evaluation, std::uint64_t now_s);
  Status check_claim(const RequestEvaluation& evaluation, const changes::Entry& entry);

  const config::NodeConfig& config_;
  const ed25519::Point& self_;
  store::Store& store_;
  const Journal& journal_;
  StoredVerdicts& verdicts_;
  revocation::TrustStore& trust_store_;
  PolicyInForce& in_force_;
  const Roots& roots_;
  const policy::Policy& policy_ = in_force_.policy();
  RootCertificates certificates_{store_, roots_};
  std::map<RootId, RefusedCrl> refused_crls_;
  containers::RateLimiter validation_results_ =
      limits::per_minute();  // ACME results verified, per client
};

}  // namespace quorate::node
