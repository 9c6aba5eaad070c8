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
  std::vector<HeldEvidence> held;
  held.reserve(judgement.requesters.size() + judgement.approvers.size());
  const auto add = [&](const auto& item) {
    const auto at = std::ranges::lower_bound(held, item.evidence, {}, &HeldEvidence::place);
    if (at == held.end() || at->place != item.evidence)
      held.insert(at, HeldEvidence{item.evidence, &item.person});
  };
  for (const request::Requester& item : judgement.requesters) add(item);
  for (const request::Approver& item : judgement.approvers) add(item);
  return held;
}

bool is_listed(const std::vector<StoredVerdict>& verdicts, const layout::Hash& id) {
  return std::ranges::any_of(verdicts, [&](const StoredVerdict& one) {
    return std::ranges::count(one.listed, id, &ListedEvidence::id) > 0;
  });
}

// As long as every approval that counted, and not longer than the statement.
std::uint64_t stands_until(const statement::Statement& asked, const request::Judgement& judgement,
                           const policy::Decision& decision) {
  std::uint64_t until = asked.not_after;
  for (const std::size_t counted : decision.approvals) {
    until = std::min(until, judgement.approvers[counted].approval.expires);
  }
  return until;
}

// The newest verdict of this very outcome. Each is written once, but for pending ones, which are written
// again when they list evidence that none before them listed.
const StoredVerdict* written_before(const Judged& judged, std::uint64_t revocation) {
  if (judged.stored_approval) return &*judged.stored_approval;
  if (!judged.requester || judged.earlier.empty()) return nullptr;
  if (judged.is_pending()) {
    // Another approval has come since: that is written, so that it need not be brought again fresh.
    for (const HeldEvidence& held : evidence_that_held(*judged.requester)) {
      const Bytes& data = judged.request.evidence[held.place].data;
      if (!is_listed(judged.earlier, evidence_id(judged.request_id, data))) return nullptr;
    }
  }
  // A front end can cause new lists, and would have all its evidence stored again after each one.
  const bool is_under_any_list = judged.status && judged.way == policy::Way::finalize;
  const auto newest =
      std::find_if(judged.earlier.rbegin(), judged.earlier.rend(), [&](const StoredVerdict& one) {
        return one.person == judged.requester->person && one.verdict.decision == judged.outcome() &&
               one.verdict.code == judged.code() &&
               one.verdict.profile == judged.decision.profile &&
               (is_under_any_list || one.verdict.revocation == revocation);
      });
  return newest == judged.earlier.rend() ? nullptr : &*newest;
}

// What a list replaces must not stay signable by its hash of the other function. No hash equals the
// mark.
Status withdraw_other_hashes(store::Releases& releases, const statement::Statement& asked) {
  using enum release::HashFunction;
  QUORATE_TRY(const release::Sums sums, release::parse_sums(release_text(asked)));
  const auto listed = released_names(asked);
  for (const release::ListedFile& file : sums.files) {
    const std::string other = remembered_name(file.name, file.function == sha256 ? sha512 : sha256);
    QUORATE_TRY(const auto before,
                releases.find_name(asked.root_id, remembered_name(file.name, file.function)));
    if (!before || before->content == file.hash || listed.contains(other)) continue;
    // This list catches up with a replacement by the other function, or settles a doubt.
    if (before->content == "in doubt") continue;
    QUORATE_TRY(const auto twin, releases.find_name(asked.root_id, other));
    if (twin) QUORATE_CHECK(releases.put_name(asked.root_id, other, {"in doubt", twin->since_s}));
  }
  return Done{};
}

}  // namespace

bool VerdictWriter::may_record(const Judged& judged, const Now& now) {
  if (judged.outcome() == Decision::approve) return true;
  // Anybody can have an ACME account, and would use up the records of everybody else's refusals.
  // So would guests.
  if (judged.way != policy::Way::direct || judged.is_of_guest) return false;
  // Before a requester is known, whoever reaches the node could fill its disk.
  if (!judged.requester || number(judged.status.error().code) >= 400) return false;
  const auto written = std::ranges::count_if(judged.earlier, [&](const StoredVerdict& one) {
    return !one.is_approval() && one.person == judged.requester->person;
  });
  if (static_cast<std::size_t>(written) >= limits::unapproved_of_request_and_requester)
    return false;
  if (!unapproved_.count(bytes_of(judged.requester->person),
                         limits::unapproved_a_minute_and_requester, ticks(now))) {
    return false;
  }
  return judged.is_pending() || all_refusals_.count({}, limits::refusals_a_minute, ticks(now));
}

Status VerdictWriter::write(Judged& judged, const Root& root, const std::optional<Spent>& spent,
                            std::optional<store::Transaction>& transaction, std::uint64_t time_ms,
                            const Now& now) {
  QUORATE_TRY(const std::uint64_t revocation, held_trust_.revocation());
  const StoredVerdict* const before = written_before(judged, revocation);
  if (before == nullptr && !may_record(judged, now)) return Done{};
  if (before != nullptr) QUORATE_CHECK(verdicts_.check_in_ledger(*before));
  if (!transaction) {
    QUORATE_TRY(store::Transaction begun, store_.begin());
    transaction.emplace(std::move(begun));
  }
  // First of all, so that a commitment that was spent before leaves nothing half-written behind.
  if (spent) QUORATE_CHECK(store_.verdicts().spend(spent->made_s, spent->hiding));
  if (judged.status) QUORATE_CHECK(apply_approval(judged, time_ms));
  if (before == nullptr) return write_new_verdict(judged, root, revocation, now);
  if (judged.status && !judged.stored_approval) QUORATE_CHECK(renew_approval(*before, judged));
  judged.verdict = record::SignedVerdict{before->record, {}, {}};
  judged.leaf = before->leaf;
  judged.reason_salt = before->reason_salt;
  return Done{};
}

Status VerdictWriter::write_new_verdict(Judged& judged, const Root& root, std::uint64_t revocation,
                                        const Now& now) {
  const statement::Statement& asked = *judged.statement;
  StoredVerdict stored;
  stored.person = judged.requester->person;
  stored.policy_file = policy_.file_hash();
  stored.lists = judged.lists;
  record::Verdict& verdict = stored.verdict;
  verdict.request_id = judged.request_id;
  verdict.root_id = root.record.root_id();
  verdict.epoch = root.record.members.epoch;
  verdict.kind = static_cast<std::uint8_t>(asked.kind);
  verdict.decision = judged.outcome();
  verdict.code = judged.code();
  verdict.profile = judged.decision.profile;
  verdict.revocation = revocation;
  verdict.not_after = asked.not_after;
  const bool is_refusal = verdict.decision == Decision::refuse;
  if (!is_refusal) verdict.document = layout::document(judged.to_be_signed);

  TextSalter salter(journal_.salts());
  if (judged.status) {
    stored.stands_until = stands_until(asked, *judged.requester, judged.decision);
  } else {
    verdict.reason = salter.salted_hash(bytes_of(judged.status.error().message));
    stored.reason_salt = salter.texts().back().salt;
  }
  for (const HeldEvidence& held : evidence_that_held(*judged.requester)) {
    const request::Evidence& evidence = judged.request.evidence[held.place];
    const record::Hash data = salter.salted_hash(evidence.data);
    verdict.evidence.push_back(
        {record::type_in_verdict(evidence.type), data, salter.salted_hash(bytes_of(*held.person))});
    if (is_refusal) continue;
    stored.listed.push_back(
        {evidence_id(judged.request_id, evidence.data), evidence.type == request::oidc});
  }
  std::vector<store::ErasableText> texts = std::move(salter).take();

  std::optional<store::Serials::Certificate> certificate;
  if (const auto validity = validity_of(asked); validity && judged.status) {
    // Whoever revokes its holder has to know how long it lasts, and for which key it is.
    texts.push_back({judged.request_id, {}, judged.request.statement});
    if (judged.serial)
      certificate =
          store::Serials::Certificate{verdict.root_id, *judged.serial, validity->valid_before};
  }
  QUORATE_CHECK(verdicts_.write(stored, texts, certificate, now.wall_ms));
  judged.verdict = record::SignedVerdict{std::move(stored.record), {}, {}};
  judged.leaf = stored.leaf;
  judged.reason_salt = stored.reason_salt;
  return Done{};
}

// The same approval came out under another policy file or other lists.
Status VerdictWriter::renew_approval(StoredVerdict before, const Judged& judged) {
  QUORATE_REACHED("core: approval came out again under another policy or lists");
  before.policy_file = policy_.file_hash();
  before.lists = judged.lists;
  before.stands_until = stands_until(*judged.statement, *judged.requester, judged.decision);
  return verdicts_.renew(before);
}

// What an approval changes beside its verdict: a list, bundle, release or claim is remembered, and the limits
// are charged.
Status VerdictWriter::apply_approval(const Judged& judged, std::uint64_t time_ms) {
  QUORATE_CHECK(held_trust_.remember(*judged.statement));
  QUORATE_CHECK(remember_release(judged, time_ms));
  if (const auto& claim = judged.claim) {
    QUORATE_CHECK(store_.releases().put_name(claim->stored_under, claim->invitation,
                                             {claim->change_id, time_ms / 1000}));
  }
  if (judged.stored_approval || judged.was_approved) return Done{};
  QUORATE_CHECK(remember_server(judged, time_ms / 1000));
  for (const policy::Charge& charge : judged.decision.charges) {
    QUORATE_CHECK(store_.buckets().take(charge.bucket, charge.rate, time_ms));
  }
  return Done{};
}

Status VerdictWriter::remember_release(const Judged& judged, std::uint64_t time_ms) {
  const statement::Statement& asked = *judged.statement;
  const bool is_cosign = asked.kind == statement::Kind::cosign;
  if (!(is_release(asked.kind) || is_cosign) || judged.stored_approval) return Done{};
  store::Releases releases = store_.releases();
  // Packages, store paths and images come by the thousand, and have what was signed with them.
  constexpr std::size_t max_kept_size = std::size_t{8} * 1024;
  const bool is_bulky =
      asked.kind == statement::Kind::rpm || ((asked.kind == statement::Kind::nix || is_cosign) &&
                                             judged.request.statement.size() > max_kept_size);
  if (!is_bulky) {
    QUORATE_CHECK(
        releases.put_statement(judged.request_id, {judged.request.statement, judged.first}));
  }
  // An old request that is sent again does not bring back what was replaced since.
  if (judged.was_approved) return Done{};
  if (asked.kind == statement::Kind::sums) QUORATE_CHECK(withdraw_other_hashes(releases, asked));
  for (const auto& [name, content] : released_names(asked))
    QUORATE_CHECK(releases.put_name(asked.root_id, name, {content, time_ms / 1000}));
  return Done{};
}

Status VerdictWriter::remember_server(const Judged& judged, std::uint64_t now_s) {
  const statement::Statement& asked = *judged.statement;
  const x509::Holder* holder = holder_of(asked);
  // The front end watches what ACME has issued: subscribers could fill this table.
  if (holder == nullptr || judged.way != policy::Way::direct) return Done{};
  std::string called = printable(holder->common_name());
  if (const auto* leaf = std::get_if<x509::Leaf>(&asked.body)) {
    if (!has_server(leaf->usages)) return Done{};
    // No mailbox or UPN: people's names belong behind salted hashes, where they can be erased. Nor
    // a URI's path, which may be one; and by its host alone one workload would hide the others.
    const auto first = std::ranges::find_if(leaf->names, [](const x509::Name& name) {
      return name.type == x509::NameType::host || name.type == x509::NameType::address;
    });
    if (first == leaf->names.end()) return Done{};
    called = x509::text(*first);
  }
  const x509::Validity validity = *validity_of(asked);
  return store::put_server_certificate(
      store_.database(), asked.root_id,
      {called, judged.request_id, validity.valid_after, validity.valid_before}, now_s);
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
