#include "node/core/verdict_writer.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "crypto/base/probe.h"
#include "proto/release/sums.h"
#include "proto/statement/release.h"
#include "proto/statement/x509.h"

namespace quorate::node {

using record::Decision;

namespace {

struct HeldEvidence {
  std::size_t place;  // in the request
  const std::string* person;
};

// Who stands behind each piece of evidence that held, in the request's order.
std::vector<HeldEvidence> evidence_that_held(const request::Judgement& judgement) {
  std::vector<HeldEvidence> verified;
  verified.reserve(judgement.requesters.size() + judgement.approvers.size());
  const auto add = [&](const auto& item) {
    const auto at = std::ranges::lower_bound(verified, item.evidence, {}, &HeldEvidence::place);
    if (at == verified.end() || at->place != item.evidence)
      verified.insert(at, HeldEvidence{item.evidence, &item.person});
  };
  for (const request::Requester& item : judgement.requesters) add(item);
  for (const request::Approver& item : judgement.approvers) add(item);
  return verified;
}

bool is_listed(const std::vector<StoredVerdict>& verdicts, const layout::Hash& id) {
  return std::ranges::any_of(verdicts, [&](const StoredVerdict& stored) {
    return std::ranges::count(stored.listed, id, &ListedEvidence::id) > 0;
  });
}

// As long as every approval that counted, and not longer than the statement.
std::uint64_t stands_until(const statement::Statement& stmt, const request::Judgement& judgement,
                           const policy::Decision& decision) {
  std::uint64_t until = stmt.not_after;
  for (const std::size_t counted : decision.approvals) {
    until = std::min(until, judgement.approvers[counted].approval.expires);
  }
  return until;
}

// The newest verdict of this very outcome. Each is written once, but for pending ones, which are written
// again when they list evidence that none before them listed.
const StoredVerdict* written_before(const Judged& evaluation, std::uint64_t revocation) {
  if (evaluation.stored_approval) return &*evaluation.stored_approval;
  if (!evaluation.requester || evaluation.earlier.empty()) return nullptr;
  if (evaluation.is_pending()) {
    // Another approval has come since: that is written, so that it need not be brought again fresh.
    for (const HeldEvidence& verified : evidence_that_held(*evaluation.requester)) {
      const Bytes& data = evaluation.request.evidence[verified.place].data;
      if (!is_listed(evaluation.earlier, evidence_id(evaluation.request_id, data))) return nullptr;
    }
  }
  // A front end can cause new lists, and would have all its evidence stored again after each one.
  const bool is_under_any_list = evaluation.status && evaluation.way == policy::Way::finalize;
  const auto newest =
      std::find_if(evaluation.earlier.rbegin(), evaluation.earlier.rend(), [&](const StoredVerdict& stored) {
        return stored.person == evaluation.requester->person && stored.verdict.decision == evaluation.outcome() &&
               stored.verdict.code == evaluation.code() &&
               stored.verdict.profile == evaluation.decision.profile &&
               (is_under_any_list || stored.verdict.revocation == revocation);
      });
  return newest == evaluation.earlier.rend() ? nullptr : &*newest;
}

// What a list replaces must not stay signable by its hash of the other function. No hash equals the
// mark.
Status withdraw_other_hashes(store::Releases& releases, const statement::Statement& stmt) {
  using enum release::HashFunction;
  QUORATE_TRY(const release::Sums sums, release::parse_sums(release_text(stmt)));
  const auto listed = released_names(stmt);
  for (const release::ListedFile& file : sums.files) {
    const std::string other = remembered_name(file.name, file.function == sha256 ? sha512 : sha256);
    QUORATE_TRY(const auto before,
                releases.find_name(stmt.root_id, remembered_name(file.name, file.function)));
    if (!before || before->content == file.hash || listed.contains(other)) continue;
    // This list catches up with a replacement by the other function, or settles a doubt.
    if (before->content == "in doubt") continue;
    QUORATE_TRY(const auto twin, releases.find_name(stmt.root_id, other));
    if (twin) QUORATE_CHECK(releases.put_name(stmt.root_id, other, {"in doubt", twin->since_s}));
  }
  return Done{};
}

}  // namespace

bool VerdictWriter::may_record(const Judged& evaluation, const Now& now) {
  if (evaluation.outcome() == Decision::approve) return true;
  // Anybody can have an ACME account, and would use up the records of everybody else's refusals.
  // So would guests.
  if (evaluation.way != policy::Way::direct || evaluation.is_of_guest) return false;
  // Before a requester is known, whoever reaches the node could fill its disk.
  if (!evaluation.requester || number(evaluation.status.error().code) >= 400) return false;
  const auto written = std::ranges::count_if(evaluation.earlier, [&](const StoredVerdict& stored) {
    return !stored.is_approval() && stored.person == evaluation.requester->person;
  });
  if (static_cast<std::size_t>(written) >= limits::unapproved_of_request_and_requester)
    return false;
  if (!unapproved_.count(bytes_of(evaluation.requester->person),
                         limits::unapproved_a_minute_and_requester, ticks(now))) {
    return false;
  }
  return evaluation.is_pending() || all_refusals_.count({}, limits::refusals_a_minute, ticks(now));
}

Status VerdictWriter::write(Judged& evaluation, const Root& root, const std::optional<Spent>& spent,
                            std::optional<store::Transaction>& transaction, std::uint64_t time_ms,
                            const Now& now) {
  QUORATE_TRY(const std::uint64_t revocation, held_trust_.revocation());
  const StoredVerdict* const before = written_before(evaluation, revocation);
  if (before == nullptr && !may_record(evaluation, now)) return Done{};
  if (before != nullptr) QUORATE_CHECK(verdicts_.check_in_ledger(*before));
  if (!transaction) {
    QUORATE_TRY(store::Transaction opened, store_.begin());
    transaction.emplace(std::move(opened));
  }
  // First of all, so that a commitment that was spent before leaves nothing half-written behind.
  if (spent) QUORATE_CHECK(store_.verdicts().spend(spent->made_s, spent->hiding));
  if (evaluation.status) QUORATE_CHECK(apply_approval(evaluation, time_ms));
  if (before == nullptr) return write_new_verdict(evaluation, root, revocation, now);
  if (evaluation.status && !evaluation.stored_approval) QUORATE_CHECK(renew_approval(*before, evaluation));
  evaluation.verdict = record::SignedVerdict{before->record, {}, {}};
  evaluation.leaf = before->leaf;
  evaluation.reason_salt = before->reason_salt;
  return Done{};
}

Status VerdictWriter::write_new_verdict(Judged& evaluation, const Root& root, std::uint64_t revocation,
                                        const Now& now) {
  const statement::Statement& stmt = *evaluation.statement;
  StoredVerdict stored;
  stored.person = evaluation.requester->person;
  stored.policy_file = policy_.file_hash();
  stored.lists = evaluation.lists;
  record::Verdict& verdict = stored.verdict;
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
  if (!is_refusal) verdict.document = layout::document(evaluation.to_be_signed);

  TextSalter salter(journal_.salts());
  if (evaluation.status) {
    stored.stands_until = stands_until(stmt, *evaluation.requester, evaluation.decision);
  } else {
    verdict.reason = salter.salted_hash(bytes_of(evaluation.status.error().message));
    stored.reason_salt = salter.texts().back().salt;
  }
  for (const HeldEvidence& verified : evidence_that_held(*evaluation.requester)) {
    const request::Evidence& evidence = evaluation.request.evidence[verified.place];
    const record::Hash data = salter.salted_hash(evidence.data);
    verdict.evidence.push_back(
        {record::type_in_verdict(evidence.type), data, salter.salted_hash(bytes_of(*verified.person))});
    if (is_refusal) continue;
    stored.listed.push_back(
        {evidence_id(evaluation.request_id, evidence.data), evidence.type == request::oidc});
  }
  std::vector<store::ErasableText> texts = std::move(salter).take();

  std::optional<store::Serials::Certificate> certificate;
  if (const auto validity = validity_of(stmt); validity && evaluation.status) {
    // Whoever revokes its holder has to know how long it lasts, and for which key it is.
    texts.push_back({evaluation.request_id, {}, evaluation.request.statement});
    if (evaluation.serial)
      certificate =
          store::Serials::Certificate{verdict.root_id, *evaluation.serial, validity->valid_before};
  }
  QUORATE_CHECK(verdicts_.write(stored, texts, certificate, now.wall_ms));
  evaluation.verdict = record::SignedVerdict{std::move(stored.record), {}, {}};
  evaluation.leaf = stored.leaf;
  evaluation.reason_salt = stored.reason_salt;
  return Done{};
}

// The same approval came out under another policy file or other lists.
Status VerdictWriter::renew_approval(StoredVerdict before, const Judged& evaluation) {
  QUORATE_REACHED("core: approval came out again under another policy or lists");
  before.policy_file = policy_.file_hash();
  before.lists = evaluation.lists;
  before.stands_until = stands_until(*evaluation.statement, *evaluation.requester, evaluation.decision);
  return verdicts_.renew(before);
}

// What an approval changes beside its verdict: a list, bundle, release or claim is remembered, and the limits
// are charged.
Status VerdictWriter::apply_approval(const Judged& evaluation, std::uint64_t time_ms) {
  QUORATE_CHECK(held_trust_.remember(*evaluation.statement));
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

Status VerdictWriter::remember_release(const Judged& evaluation, std::uint64_t time_ms) {
  const statement::Statement& stmt = *evaluation.statement;
  const bool is_cosign = stmt.kind == statement::Kind::cosign;
  if (!(is_release(stmt.kind) || is_cosign) || evaluation.stored_approval) return Done{};
  store::Releases releases = store_.releases();
  // Packages, store paths and images come by the thousand, and have what was signed with them.
  constexpr std::size_t max_kept_size = std::size_t{8} * 1024;
  const bool is_bulky =
      stmt.kind == statement::Kind::rpm || ((stmt.kind == statement::Kind::nix || is_cosign) &&
                                             evaluation.request.statement.size() > max_kept_size);
  if (!is_bulky) {
    QUORATE_CHECK(
        releases.put_statement(evaluation.request_id, {evaluation.request.statement, evaluation.first}));
  }
  // An old request that is sent again does not bring back what was replaced since.
  if (evaluation.was_approved) return Done{};
  if (stmt.kind == statement::Kind::sums) QUORATE_CHECK(withdraw_other_hashes(releases, stmt));
  for (const auto& [name, content] : released_names(stmt))
    QUORATE_CHECK(releases.put_name(stmt.root_id, name, {content, time_ms / 1000}));
  return Done{};
}

Status VerdictWriter::remember_server(const Judged& evaluation, std::uint64_t now_s) {
  const statement::Statement& stmt = *evaluation.statement;
  const x509::Holder* holder = holder_of(stmt);
  // The front end watches what ACME has issued: subscribers could fill this table.
  if (holder == nullptr || evaluation.way != policy::Way::direct) return Done{};
  std::string display_name = printable(holder->common_name());
  if (const auto* leaf = std::get_if<x509::Leaf>(&stmt.body)) {
    if (!has_server(leaf->usages)) return Done{};
    // No mailbox or UPN: people's names belong behind salted hashes, where they can be erased. Nor
    // a URI's path, which may be one; and by its host alone one workload would hide the others.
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
