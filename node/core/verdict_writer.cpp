#include "node/core/verdict_writer.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "crypto/base/probe.h"
#include "crypto/base/refusal_class.h"
#include "proto/release/sums.h"
#include "proto/statement/release.h"
#include "proto/statement/x509.h"

namespace quorate::node {

using ledger::Decision;

namespace {

struct AcceptedEvidence {
  std::size_t evidence_index;  // index into the request's evidence
  const std::string* person;
};

// Returns each verified piece of evidence with the person it identifies, in request order.
std::vector<AcceptedEvidence> accepted_evidence(const statement::VerifiedEvidence& verification) {
  std::vector<AcceptedEvidence> verified;
  verified.reserve(verification.requesters.size() + verification.approvers.size());
  const auto add = [&](const auto& item) {
    const auto at =
        std::ranges::lower_bound(verified, item.evidence, {}, &AcceptedEvidence::evidence_index);
    if (at == verified.end() || at->evidence_index != item.evidence)
      verified.insert(at, AcceptedEvidence{item.evidence, &item.person});
  };
  for (const statement::Requester& item : verification.requesters) add(item);
  for (const statement::Approver& item : verification.approvers) add(item);
  return verified;
}

bool is_listed(const std::vector<StoredVerdict>& verdicts, const encoding::Hash& id) {
  return std::ranges::any_of(verdicts, [&](const StoredVerdict& stored) {
    return std::ranges::count(stored.listed, id, &ListedEvidence::id) > 0;
  });
}

// Returns the time until which an approving verdict may be reused: the earliest expiry among the
// statement and the approvals that counted.
std::uint64_t valid_until(const statement::Statement& stmt,
                          const statement::VerifiedEvidence& verified,
                          const policy::Decision& decision) {
  std::uint64_t until = stmt.not_after;
  for (const std::size_t counted : decision.approvals) {
    until = std::min(until, verified.approvers[counted].approval.expires);
  }
  return until;
}

// Returns the newest stored verdict with the same requester, outcome, profile and revocation list
// number, or null if a new verdict is needed. A pending request also needs a new verdict if it has
// evidence that no earlier verdict lists.
const StoredVerdict* written_before(const RequestEvaluation& evaluation, std::uint64_t revocation) {
  if (evaluation.stored_approval) return &*evaluation.stored_approval;
  if (!evaluation.requester || evaluation.earlier.empty()) return nullptr;
  if (evaluation.is_pending()) {
    // New evidence, such as a further approval, has to be recorded. An ID token that a verdict
    // lists remains acceptable for this request after the token expires.
    for (const AcceptedEvidence& verified : accepted_evidence(*evaluation.requester)) {
      const Bytes& data = evaluation.request.evidence[verified.evidence_index].data;
      if (!is_listed(evaluation.earlier, evidence_id(evaluation.request_id, data))) return nullptr;
    }
  }
  // ACME approvals ignore the list number. A front end can cause new revocation lists, and could
  // otherwise have all its evidence stored again after each one.
  const bool is_under_any_list =
      evaluation.status && evaluation.request_path == policy::RequestPath::finalize;
  const auto newest = std::find_if(
      evaluation.earlier.rbegin(), evaluation.earlier.rend(), [&](const StoredVerdict& stored) {
        return stored.person == evaluation.requester->person &&
               stored.verdict.decision == evaluation.outcome() &&
               stored.verdict.code == evaluation.code() &&
               stored.verdict.profile == evaluation.decision.profile &&
               (is_under_any_list || stored.verdict.revocation == revocation);
      });
  return newest == evaluation.earlier.rend() ? nullptr : &*newest;
}

// A released file is remembered separately under SHA-256 and SHA-512. When a checksum list replaces
// a file's content under one function, the old content must not stay signable under the other. The
// other entry is therefore set to the marker "in doubt", which equals no hash.
Status withdraw_other_hashes(store::Releases& releases, const statement::Statement& stmt) {
  using enum release::HashFunction;
  QUORATE_TRY(const release::Sums sums, release::parse_sums(release_text(stmt)));
  const auto listed = released_names(stmt);
  for (const release::ListedFile& file : sums.files) {
    const std::string other = remembered_name(file.name, file.function == sha256 ? sha512 : sha256);
    QUORATE_TRY(const auto before,
                releases.find_name(stmt.root_id, remembered_name(file.name, file.function)));
    if (!before || before->content == file.hash || listed.contains(other)) continue;
    // This list only resolves an entry that was already in doubt, for example after a replacement
    // under the other function. The other entry stays valid.
    if (before->content == "in doubt") continue;
    QUORATE_TRY(const auto twin, releases.find_name(stmt.root_id, other));
    if (twin) QUORATE_CHECK(releases.put_name(stmt.root_id, other, {"in doubt", twin->since_s}));
  }
  return Done{};
}

}  // namespace

// Decides whether the outcome gets its own ledger record, and charges the limits on such records.
bool VerdictWriter::may_record(const RequestEvaluation& evaluation, const Now& now) {
  if (evaluation.outcome() == Decision::approve) return true;
  // Anybody can create an ACME account or connect as a guest. Recording their refusals would let
  // them exhaust the quota of refusal records that all requesters share.
  if (evaluation.request_path != policy::RequestPath::direct || evaluation.is_of_guest)
    return false;
  // Unauthenticated requests are not recorded, or anybody who reaches the node could fill its disk.
  // Neither are refusals with a code of 400 or above.
  if (!evaluation.requester || is_about_node(refusal_class(evaluation.status.error().code)))
    return false;
  const auto written = std::ranges::count_if(evaluation.earlier, [&](const StoredVerdict& stored) {
    return !stored.is_approval() && stored.person == evaluation.requester->person;
  });
  if (static_cast<std::size_t>(written) >= limits::unapproved_of_request_and_requester)
    return false;
  if (!unapproved_.count(bytes_of(evaluation.requester->person),
                         limits::unapproved_per_minute_and_requester, ticks(now))) {
    return false;
  }
  return evaluation.is_pending() ||
         all_refusals_.count({}, limits::refusals_per_minute, ticks(now));
}

Status VerdictWriter::write(RequestEvaluation& evaluation, const Root& root,
                            const std::optional<Spent>& spent,
                            std::optional<store::Transaction>& transaction, std::uint64_t time_ms,
                            const Now& now) {
  QUORATE_TRY(const std::uint64_t revocation, trust_store_.revocation());
  const StoredVerdict* const before = written_before(evaluation, revocation);
  if (before == nullptr && !may_record(evaluation, now)) return Done{};
  if (before != nullptr) QUORATE_CHECK(verdicts_.check_in_ledger(*before));
  if (!transaction) {
    QUORATE_TRY(store::Transaction opened, store_.begin());
    transaction.emplace(std::move(opened));
  }
  // Spend the commitment first, so that a `nonce_spent` failure leaves no partial writes.
  if (spent) QUORATE_CHECK(store_.verdicts().spend(spent->created_s, spent->hiding));
  if (evaluation.status) QUORATE_CHECK(apply_approval(evaluation, time_ms));
  if (before == nullptr) return write_new_verdict(evaluation, root, revocation, now);
  if (evaluation.status && !evaluation.stored_approval)
    QUORATE_CHECK(renew_approval(*before, evaluation));
  evaluation.verdict = ledger::SignedVerdict{before->record, {}, {}};
  evaluation.leaf = before->leaf;
  evaluation.reason_salt = before->reason_salt;
  return Done{};
}

// Appends a new verdict. The evidence, the persons and the refusal reason enter the ledger only as
// salted hashes. Their plain texts are stored separately, so that they can be erased.
Status VerdictWriter::write_new_verdict(RequestEvaluation& evaluation, const Root& root,
                                        std::uint64_t revocation, const Now& now) {
  const statement::Statement& stmt = *evaluation.statement;
  StoredVerdict stored;
  stored.person = evaluation.requester->person;
  stored.policy_file = policy_.file_hash();
  stored.lists = evaluation.lists;
  ledger::Verdict& verdict = stored.verdict;
  verdict.request_id = evaluation.request_id;
  verdict.root_id = root.record.root_id();
  verdict.epoch = root.record.members.epoch;
  verdict.kind = static_cast<std::uint8_t>(stmt.kind);
  verdict.decision = evaluation.outcome();
  verdict.code = evaluation.code();
  verdict.profile = evaluation.decision.profile;
  verdict.revocation = revocation;
  verdict.not_after = stmt.not_after;
  const bool is_refusal = verdict.decision == Decision::refuse;
  if (!is_refusal) verdict.document = encoding::document(evaluation.to_be_signed);

  TextSalter salter(journal_.salts());
  if (evaluation.status) {
    stored.valid_until = valid_until(stmt, *evaluation.requester, evaluation.decision);
  } else {
    verdict.reason = salter.salted_hash(bytes_of(evaluation.status.error().message));
    stored.reason_salt = salter.texts().back().salt;
  }
  for (const AcceptedEvidence& verified : accepted_evidence(*evaluation.requester)) {
    const statement::Evidence& evidence = evaluation.request.evidence[verified.evidence_index];
    const ledger::Hash data = salter.salted_hash(evidence.data);
    verdict.evidence.push_back({ledger::type_in_verdict(evidence.type), data,
                                salter.salted_hash(bytes_of(*verified.person))});
    if (is_refusal) continue;
    stored.listed.push_back({evidence_id(evaluation.request_id, evidence.data),
                             evidence.type == statement::oidc_evidence});
  }
  std::vector<store::ErasableText> texts = std::move(salter).take();

  std::optional<store::Serials::Certificate> certificate;
  if (const auto validity = validity_of(stmt); validity && evaluation.status) {
    // Store the statement, because revoking the holder later requires the certificate's lifetime
    // and key.
    texts.push_back({evaluation.request_id, {}, evaluation.request.statement});
    if (evaluation.serial)
      certificate =
          store::Serials::Certificate{verdict.root_id, *evaluation.serial, validity->valid_before};
  }
  QUORATE_CHECK(verdicts_.write(stored, texts, certificate, now.wall_ms));
  evaluation.verdict = ledger::SignedVerdict{std::move(stored.record), {}, {}};
  evaluation.leaf = stored.leaf;
  evaluation.reason_salt = stored.reason_salt;
  return Done{};
}

// Updates a stored approval after a full validation has approved the request again, for example
// under another policy file or other revocation lists. No new ledger record is written.
Status VerdictWriter::renew_approval(StoredVerdict before, const RequestEvaluation& evaluation) {
  QUORATE_REACHED("core: approval came out again under another policy or lists");
  before.policy_file = policy_.file_hash();
  before.lists = evaluation.lists;
  before.valid_until =
      valid_until(*evaluation.statement, *evaluation.requester, evaluation.decision);
  return verdicts_.renew(before);
}

// Applies the side effects of an approval. It remembers the list, bundle, release or claim that is
// being signed. On a request's first approval, it also charges the policy's rate limits.
Status VerdictWriter::apply_approval(const RequestEvaluation& evaluation, std::uint64_t time_ms) {
  QUORATE_CHECK(trust_store_.remember(*evaluation.statement));
  QUORATE_CHECK(remember_release(evaluation, time_ms));
  if (const auto& claim = evaluation.claim) {
    QUORATE_CHECK(store_.releases().put_name(claim->stored_under, claim->invitation,
                                             {claim->change_id, time_ms / 1000}));
  }
  if (evaluation.stored_approval || evaluation.was_approved) return Done{};
  QUORATE_CHECK(remember_server(evaluation, time_ms / 1000));
  for (const policy::Charge& charge : evaluation.decision.charges) {
    QUORATE_CHECK(store_.buckets().take(charge.bucket, charge.rate, time_ms));
  }
  return Done{};
}

Status VerdictWriter::remember_release(const RequestEvaluation& evaluation, std::uint64_t time_ms) {
  const statement::Statement& stmt = *evaluation.statement;
  const bool is_cosign = stmt.kind == statement::Kind::cosign;
  if (!(is_release(stmt.kind) || is_cosign) || evaluation.stored_approval) return Done{};
  store::Releases releases = store_.releases();
  // Packages, store paths and images are signed by the thousand, and carry the signed data
  // themselves. So RPM statements are never stored, and Nix and cosign statements only if small.
  constexpr std::size_t max_kept_size = std::size_t{8} * 1024;
  const bool is_bulky =
      stmt.kind == statement::Kind::rpm || ((stmt.kind == statement::Kind::nix || is_cosign) &&
                                            evaluation.request.statement.size() > max_kept_size);
  if (!is_bulky) {
    QUORATE_CHECK(releases.put_statement(evaluation.request_id,
                                         {evaluation.request.statement, evaluation.first}));
  }
  // Replaying an old request must not restore content that has been replaced since.
  if (evaluation.was_approved) return Done{};
  if (stmt.kind == statement::Kind::sums) QUORATE_CHECK(withdraw_other_hashes(releases, stmt));
  for (const auto& [name, content] : released_names(stmt))
    QUORATE_CHECK(releases.put_name(stmt.root_id, name, {content, time_ms / 1000}));
  return Done{};
}

// Remembers a server or CA certificate, so that the status page can show when it expires.
Status VerdictWriter::remember_server(const RequestEvaluation& evaluation, std::uint64_t now_s) {
  const statement::Statement& stmt = *evaluation.statement;
  const x509::Holder* holder = holder_of(stmt);
  // ACME certificates are left out, because subscribers could fill the table. The front end
  // monitors those itself.
  if (holder == nullptr || evaluation.request_path != policy::RequestPath::direct) return Done{};
  std::string display_name = printable(holder->common_name());
  if (const auto* leaf = std::get_if<x509::Leaf>(&stmt.body)) {
    if (!has_server(leaf->usages)) return Done{};
    // Only a host name or IP address is stored. A mailbox, a UPN or a URI's path may name a person,
    // and personal data belongs behind salted hashes, where it can be erased. A URI's host alone
    // would not do either, because workloads on one host would overwrite each other's entries.
    const auto first = std::ranges::find_if(leaf->names, [](const x509::Name& name) {
      return name.type == x509::NameType::host || name.type == x509::NameType::address;
    });
    if (first == leaf->names.end()) return Done{};
    display_name = x509::text(*first);
  }
  const x509::Validity validity = *validity_of(stmt);
  return store::put_server_certificate(
      store_.database(), stmt.root_id,
      {display_name, evaluation.request_id, validity.valid_after, validity.valid_before}, now_s);
}

void VerdictWriter::count_refusal(const Now& now) {
  if (uncounted_refusals_++ == 0) uncounted_since_ms_ = now.wall_ms;
}

bool VerdictWriter::is_count_due(const Now& now) const {
  return uncounted_refusals_ > 0 && uncounted_since_ms_ + limits::minute_ms <= now.wall_ms;
}

Status VerdictWriter::record_count(const Now& now) {
  if (uncounted_refusals_ == 0) return Done{};
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(journal_.refusals({uncounted_since_ms_, uncounted_refusals_}, now.wall_ms));
  QUORATE_CHECK(journal_.seal());
  QUORATE_CHECK(transaction.commit());
  uncounted_refusals_ = 0;
  return Done{};
}

}  // namespace quorate::node
