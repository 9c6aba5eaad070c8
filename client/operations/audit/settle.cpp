#include "client/operations/audit/settle.h"

#include "client/operations/audit/verify_ledgers.h"

namespace quorate::operations {

CommandResult<Settled> settle_requests(Client& client, SettleParams params) {
  QUORATE_TRY(Verification verification, verify_ledgers(client));
  std::set<std::string> revoked;
  QUORATE_CHECK(verification.findings.each([&](const audit::Finding& finding) {
    if (verification.across.revocable.contains(finding.subject)) revoked.insert(finding.subject);
  }));
  if (!revoked.empty()) {
    for (const std::string& id : revoked) params.revocation.what.targets.push_back("request:" + id);
    QUORATE_TRY(const Revocation done, revoke(client, params.revocation));
    if (done.failure) return Unexpected(*done.failure);
    QUORATE_TRY(verification, verify_ledgers(client));
  }

  std::vector<std::string> unread = verification.missing;
  unread.insert(unread.end(), verification.damaged.begin(), verification.damaged.end());

  // If no member recorded a refusal, a finding outlasts the revocation.
  ExplainParams by_revocation{{}, "the certificate was revoked", params.who};
  ExplainParams by_reason{{}, params.reason, params.who};
  const std::set<std::string>& revocable = verification.across.revocable;
  const bool accepts = !params.reason.empty() && revocable.size() < audit::max_revocable;
  std::size_t left = 0;
  QUORATE_CHECK(verification.findings.each([&](const audit::Finding& finding) {
    if (finding.kind == audit::Kind::two_documents) ++left;  // it could hide such a request
    if (finding.kind != audit::Kind::too_few_ledgers) return;
    const bool was_revoked = revoked.contains(finding.subject);
    if (revocable.contains(finding.subject) || !(was_revoked || accepts)) {
      ++left;
    } else {
      (was_revoked ? by_revocation : by_reason).ids.push_back(audit::id_of(finding));
    }
  }));
  if (!by_revocation.ids.empty()) QUORATE_CHECK(explain_findings(client, by_revocation));
  if (!by_reason.ids.empty()) QUORATE_CHECK(explain_findings(client, by_reason));
  const audit::CrossReport& across = verification.across;
  return Settled{
      .revoked = {revoked.begin(), revoked.end()},
      .accepted = by_reason.ids.size(),
      .left = left,
      .undecided = across.unsettled.size() + across.unknown_epochs + across.unknown_roots,
      .unread = std::move(unread)};
}

}  // namespace quorate::operations
