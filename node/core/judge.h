// What this node thinks of a request: who asks, whether they are revoked, what the policy says, and
// which bytes would be signed. Judging writes nothing.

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

// A reason is text for a person and stands under a salted hash: printable, and not longer than its
// limit.
std::string as_reason(std::string message);

// `unknown_kind` unless the root's purpose has the statement's kind; `unknown_root` for another name.
Status check_fits_root(const statement::Statement& stmt, const ceremony::EpochRecord& root);

// What the witnesses of an ACME order must have seen.
Demand demand_of(const policy::AcmeRules& rules, const ceremony::Side& members);

// Ends the name of somebody whom only node.toml knows, so that they are in no group of the policy.
inline constexpr std::string_view of_node_toml = " (node.toml)";

// One request on its way through the judgement.
struct Judged {
  ByteArray<32> client{};
  bool is_of_guest = false;
  bool is_trial = false;  // `requester` is only assumed, so nothing may follow from it
  policy::Way way = policy::Way::direct;
  request::Request request;
  layout::Hash statement_id{};  // what evidence is bound to
  layout::Hash request_id{};    // of the verdict: the same, but for minisign's second signature
  Bytes first;                  // of that
  std::optional<statement::Statement> statement;
  // What this node has decided before, for whomever, the oldest first: of the request, and where that is
  // minisign's second signature, of the first.
  std::vector<StoredVerdict> earlier;
  std::vector<StoredVerdict> earlier_of_first;
  std::optional<std::uint64_t> serial;          // of SSH certificates
  std::optional<request::Judgement> requester;  // once evidence of type 1, 3 or 5 has held
  // What a node remembers when it signs a claim, as it does of a released name.
  struct Claim {
    RootId stored_under;
    std::string invitation;
    std::string change_id;
  };
  std::optional<Claim> claim{};
  policy::Decision decision{};
  bool was_approved = false;  // before, under whatever policy: it was charged then
  // The approval that was written for this request before, and stands.
  std::optional<StoredVerdict> stored_approval{};
  Bytes to_be_signed;  // once nothing but approvals could be missing
  Status status;       // Done: approved

  bool is_pending() const { return !status && status.error().code == Code::approval_missing; }
  // Pending, or refused only because an approval that it has does not count.
  bool lacks_only_approvals() const;
  record::Decision outcome() const {
    if (status) return record::Decision::approve;
    return is_pending() ? record::Decision::pending : record::Decision::refuse;
  }
  std::uint16_t code() const { return status ? std::uint16_t{0} : number(status.error().code); }

  bool waits_for_provider() const {
    return !status && status.error().code == Code::provider_pending;
  }
  // Of one that is not approved. It has the verdict, if one was written.
  Refused refused() const;
  std::uint32_t wait_s = 0;  // of `rate_limited` and `busy`

  layout::Hash lists{};  // the revocation lists that it was judged by

  // Once a verdict is written, or was found written. Its signature is zeros until Journal::sign().
  std::optional<record::SignedVerdict> verdict{};
  std::uint64_t leaf = 0;
  ByteArray<16> reason_salt{};
};

class Judge {
 public:
  struct Time {
    std::uint64_t wall_ms;       // to judge by: never behind what was recorded
    std::uint64_t monotonic_ms;  // of the providers' keys
  };
  struct RefusedCrl {
    Code code;
    std::uint64_t at_ms;
  };

  Judge(const config::NodeConfig& config, const ed25519::Point& self, store::Store& store,
        const Journal& journal, StoredVerdicts& verdicts, trust::HeldTrust& held_trust,
        PolicyInForce& in_force, const Roots& roots)
      : config_(config),
        self_(self),
        store_(store),
        journal_(journal),
        verdicts_(verdicts),
        held_trust_(held_trust),
        in_force_(in_force),
        roots_(roots) {}

  // For a signature. It notes the faults that show only when somebody asks.
  [[nodiscard]] Judged judge(const Root& root, const ed25519::Point& client, const SignAsk& ask,
                             const Time& time);
  // As a signature in the active epoch would be judged. Nothing is charged or noted.
  Answered<Judged> judge_unsigned(const ed25519::Point& client, const Bytes& request,
                                  const RootId& root_id, const Now& now);
  // The same for a request without evidence, as if this person had signed it with this key.
  Status judge_trial(const std::string& person, const ssh::PublicKey& key, const Bytes& request,
                     const Root& root, const Now& now);
  // `trial` is the statement that would follow from the ACME order.
  Answered<const policy::AcmeRules*> judge_order(const acme::Terms& terms,
                                                 const statement::Statement& trial, const Now& now);

  Result<bool> is_revoked(const std::string& person, const std::optional<ssh::PublicKey>& key);
  Status check_not_revoked(const std::string& person,
                           const std::optional<ssh::PublicKey>& key = std::nullopt);

  // Both are false at a node that follows no root. Whether the kind may need this node's own operator:
  bool is_for_operators(statement::Kind kind) const;
  // Whether the person is in `operators`, or is an operator whom only node.toml names.
  bool is_operator(const std::string& person) const;

  // For an ask that would have a long CRL or KRL built. Nothing is judged.
  std::optional<BackgroundJob> job_before(const Ask& ask);
  // The roots whose last CRL was refused.
  const std::map<RootId, RefusedCrl>& refused_crls() const { return refused_crls_; }

 private:
  // To each entry, what it is.
  using ProtectedEntries = std::map<std::pair<statement::RevocationType, std::string>, std::string>;

  Status judge_into(Judged& evaluation, const Root& root, const SignAsk& ask, const Time& time);
  Status judge_form(Judged& evaluation, const Root& root, const SignAsk& ask, std::uint64_t time_ms);
  Status identify_requester(Judged& evaluation, const Time& time);
  Status identify_subscriber(Judged& evaluation, const Root& root, const Time& time);
  Status judge_requester(Judged& evaluation, const Root& root, const Time& time);
  Status check_requester_not_revoked(const Judged& evaluation);
  Status check_names(const requester::Credential& credential);
  Status find_stored_approval(Judged& evaluation, std::uint64_t time_ms);
  Status judge_policy(Judged& evaluation, std::uint64_t time_ms, policy::ListAdds adds);
  Status judge_list(Judged& evaluation, std::uint64_t time_ms);
  Result<Bytes> to_be_signed(const Judged& evaluation);
  void note_crl(const Judged& evaluation, const Root& root, std::uint64_t now_ms);

  // judge_administrators.cpp
  Status judge_self_signature(Judged& evaluation, const Root& root, std::uint64_t time_ms);
  // The persons of node.toml with this role who ask or approve, and are not revoked.
  Result<std::size_t> count_agreeing(const request::Judgement& judgement, config::PersonRole role,
                                     std::uint64_t now_s);
  Result<ProtectedEntries> protected_entries();
  Status check_protected(const Judged& evaluation, const std::vector<statement::RevocationEntry>& added,
                         std::uint64_t now_s);

  // judge_operators.cpp
  Status identify_among_operators(Judged& evaluation, const request::Tokens& tokens,
                                  std::uint64_t now_s);
  Status check_own_operator(const Judged& evaluation, const std::string& action, std::uint64_t now_s);
  Status judge_change(Judged& evaluation, std::uint64_t now_s);
  Status check_claim(const Judged& evaluation, const changes::Entry& entry);

  const config::NodeConfig& config_;
  const ed25519::Point& self_;
  store::Store& store_;
  const Journal& journal_;
  StoredVerdicts& verdicts_;
  trust::HeldTrust& held_trust_;
  PolicyInForce& in_force_;
  const Roots& roots_;
  const policy::Policy& policy_ = in_force_.policy();
  RootCertificates certificates_{store_, roots_};
  std::map<RootId, RefusedCrl> refused_crls_;
  RateLimiter validation_results_ = limits::per_minute();  // to verify, per client
};

}  // namespace quorate::node
