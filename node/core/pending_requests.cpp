#include "node/core/pending_requests.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/x509.h"

namespace quorate::node {

using config::PersonRole;
using ed25519::Point;
using wire::PendingState;

namespace {

bool is_approval(const statement::Evidence& evidence) {
  return evidence.type == statement::approval_evidence;
}

// Encodes the request without approvals, and with only one signature per requester key. Anybody can
// re-encode a signature, and such duplicates would use up the evidence slots that approvals need.
Bytes bare_request(const RequestEvaluation& evaluation) {
  statement::Request request = evaluation.request;
  std::erase_if(request.evidence, is_approval);
  std::set<ssh::PublicKey> keys;
  for (const statement::Requester& signer : evaluation.requester->requesters) {
    const statement::Evidence& evidence = evaluation.request.evidence[signer.evidence];
    if (evidence.type == statement::requester_evidence && !keys.insert(*signer.key).second)
      std::erase(request.evidence, evidence);
  }
  return statement::encode(request);
}

// Adds as many of the approvals as fit. Returns whether the request now contains all of them.
bool add_approvals(statement::Request& request, const std::vector<StoredApproval>& approvals) {
  bool has_all = true;
  for (const StoredApproval& approval : approvals) {
    const statement::Evidence evidence{statement::approval_evidence, approval.evidence};
    if (std::ranges::count(request.evidence, evidence) == 0 &&
        !statement::add_evidence(request, evidence))
      has_all = false;
  }
  return has_all;
}

bool has_approved(const std::vector<StoredApproval>& approvals, const std::string& person) {
  return std::ranges::count(approvals, person, &StoredApproval::person) > 0;
}

// Returns whether `later` should replace `counted`: it is newer, has the same key, and does not
// lose FIDO user verification. The policy counts a person's first approval, but a pending request
// needs the newest.
bool renews(const statement::Approver& later, const statement::Approver& counted) {
  const auto is_verified = [](const statement::Approver& approver) {
    return approver.fido && approver.fido->person_verified();
  };
  return later.key == counted.key &&
         std::pair(later.approval.time, later.approval.expires) >
             std::pair(counted.approval.time, counted.approval.expires) &&
         (is_verified(later) || !is_verified(counted));
}

}  // namespace

// --- Storing requests, approvals and declines

bool PendingRequests::is_administrator(const ssh::PublicKey& key) const {
  const std::optional<std::string> person = config_.people.person_of(key);
  return person && config_.people.has_role(*person, PersonRole::administrator);
}

bool PendingRequests::is_operator(const ssh::PublicKey& key) const {
  return validator_.is_operator(policy_.person_of(key).value_or("")) ||
         validator_.is_operator(node_toml_name(config_.people.person_of(key).value_or("")));
}

// Selects the approvals that count here or at another operator's node, one per person. Storing any
// others would let unauthorized people use up the request's evidence slots.
std::vector<StoredApproval> PendingRequests::approvals_to_keep(const RequestEvaluation& evaluation,
                                                               std::uint64_t now_s) const {
  const statement::Kind kind = evaluation.statement->kind;
  const bool takes_administrators =
      is_root_certificate(kind) || kind == statement::Kind::revocation;
  const std::vector<statement::Approver>& approvers = evaluation.requester->approvers;
  std::vector<StoredApproval> retained;
  for (std::size_t index = 0; index < approvers.size(); ++index) {
    const statement::Approver* best = &approvers[index];
    const bool has_role = (takes_administrators && is_administrator(best->key)) ||
                          (validator_.is_for_operators(kind) && is_operator(best->key));
    const bool counts = std::ranges::count(evaluation.decision.approvals, index) > 0 ||
                        (has_role && best->person != evaluation.requester->person &&
                         statement::check_approval_time(best->approval, now_s));
    if (!counts || has_approved(retained, best->person)) continue;
    for (const statement::Approver& other : approvers) {
      if (renews(other, *best) && statement::check_approval_time(other.approval, now_s))
        best = &other;
    }
    retained.push_back({best->person, best->key, best->approval.expires,
                        evaluation.request.evidence[best->evidence].data});
  }
  return retained;
}

// Returns the stored approvals that are unexpired, unrevoked and signed by a key that is still
// known. An approval by a key that has been removed would get the whole request refused.
Result<std::vector<StoredApproval>> PendingRequests::valid_approvals(const StoredRequest& pending,
                                                                     std::uint64_t now_s) {
  std::vector<StoredApproval> still_valid;
  for (const StoredApproval& approval : pending.approvals) {
    // Only administrators and operators can approve under a name that is not in the policy.
    const bool is_as_administrator = pending.profile.empty() || is_node_toml_name(approval.person);
    const bool is_known = is_as_administrator
                              ? is_administrator(approval.key) || is_operator(approval.key)
                              : policy_.person_of(approval.key) == approval.person;
    QUORATE_TRY(const bool revoked, validator_.is_revoked(approval.person, approval.key));
    if (is_known && !revoked && now_s < approval.expires) still_valid.push_back(approval);
  }
  return still_valid;
}

void PendingRequests::note_verdict(const Point& client, const RequestEvaluation& evaluation,
                                   const Now& now) {
  if (evaluation.lacks_only_approvals() && evaluation.request_path == policy::RequestPath::direct &&
      !clients_.is_guest(client)) {
    (void)take_pending(client, evaluation.request, now);
    return;
  }
  // A change stays pending until it is published, because the client that obtained this partial
  // signature may withhold it.
  if (!evaluation.status || evaluation.statement->kind == statement::Kind::change) return;
  const StoredRequest* stored = inbox_.find(evaluation.statement_id);
  if (stored == nullptr || stored->state == PendingState::signed_ ||
      stored->requester != evaluation.requester->person) {
    return;
  }
  StoredRequest pending = *stored;
  pending.state = PendingState::signed_;
  // Requests that operators decide keep their stored approvals, because other nodes may still need
  // those that this call left out.
  if (!evaluation.stored_approval && !validator_.is_for_operators(evaluation.statement->kind))
    pending.approvals = approvals_to_keep(evaluation, time_s(journal_, now));
  (void)inbox_.put(std::move(pending), bare_request(evaluation), time_s(journal_, now));
}

Status PendingRequests::close_changes(const changes::ChangeSet& published, const Now& now) {
  const std::uint64_t now_s = time_s(journal_, now);
  for (StoredRequest pending : std::vector(inbox_.pending_requests())) {
    if (!pending.profile.empty() || pending.state == PendingState::signed_ ||
        pending.not_after <= now_s)
      continue;
    QUORATE_TRY(const Bytes bare, inbox_.request_of(pending.id));
    const auto stmt =
        statement::parse(statement::decode_request(bare).value_or(statement::Request()).statement);
    const auto* const change = stmt ? std::get_if<statement::Change>(&stmt->body) : nullptr;
    if (change == nullptr) continue;
    QUORATE_TRY(const changes::Entries entries, changes::decode(change->payload));
    if (published.find(changes::change_id(change->payload)) != nullptr) {
      pending.state = PendingState::signed_;
    } else if (published.heads().next(entries) != entries) {
      pending.not_after = now_s;
    }
    QUORATE_CHECK(inbox_.put(std::move(pending), bare, now_s));
  }
  return Done{};
}

// Merges the submitted request with the approvals already stored for it, validates the result as
// for signing, and updates the inbox.
Answered<Done> PendingRequests::take_pending(const Point& client, statement::Request submitted,
                                             const Now& now) {
  if (!brought_requests_.count(client.bytes(), limits::requests_brought_per_minute, ticks(now)))
    return limits::too_often("submits requests");
  if (statement::has_acme(submitted))
    return refuse(Code::evidence_malformed,
                  "an ACME order can't be queued for approval, and no ACME profile asks for any; "
                  "the client is faulty or malicious");
  QUORATE_TRY(const statement::Statement stmt, statement::parse(submitted.statement));
  const std::vector<statement::Evidence> own_evidence = submitted.evidence;
  const StoredRequest* before = inbox_.find(statement::request_id(submitted.statement));
  std::vector<StoredApproval> still_valid;
  if (before != nullptr) {
    QUORATE_TRY(still_valid, valid_approvals(*before, time_s(journal_, now)));
    // All stored approvals must fit, or a sender could displace them by padding the request.
    if (!add_approvals(submitted, still_valid))
      return refuse(Code::too_large,
                    "that request would be too large with the approvals stored here; this "
                    "submission was not stored, and the earlier approvals remain");
  }
  QUORATE_TRY(
      RequestEvaluation evaluation,
      validator_.validate_unsigned(client, statement::encode(submitted), stmt.root_id, now));
  // The need for an administrator is checked last, and one may still approve, so keep waiting.
  const bool lacks_administrator = before != nullptr && !evaluation.status &&
                                   evaluation.status.error().code == Code::administrator_needed;
  if (!evaluation.status && !evaluation.lacks_only_approvals() && !lacks_administrator)
    return Unexpected(evaluation.refused().refusal);
  if (evaluation.claim)
    return refuse(Code::evidence_malformed,
                  "the claim of an invitation can't be queued for approval; a client must send it "
                  "for signing directly");
  // A change is exempt: it is bound to its proposer's key, whose name here may have changed.
  if (before != nullptr && before->requester != evaluation.requester->person &&
      stmt.kind != statement::Kind::change)
    return refuse(Code::requesters_differ,
                  "another requester has already submitted that statement; make a new request");

  std::vector<StoredApproval> approvals = approvals_to_keep(evaluation, time_s(journal_, now));
  const auto& key = evaluation.requester->requesters.front().key;
  const bool may_wait_elsewhere =
      validator_.is_for_operators(stmt.kind) && key && is_operator(*key);
  if (before == nullptr && evaluation.status && approvals.empty() && !may_wait_elsewhere)
    return Done{};  // the request needs no approvals
  // Keep valid approvals that were not counted this time. A rule counts only as many as it needs,
  // and a short-lived approval must not displace a long-lived one.
  QUORATE_TRY(const auto eligible, approvers_under(evaluation.decision.profile_name));
  for (StoredApproval& approval : still_valid) {
    if (!has_approved(approvals, approval.person) &&
        std::ranges::count(eligible, approval.person) > 0)
      approvals.push_back(std::move(approval));
  }
  const auto is_discarded = [&](const statement::Approver& approver) {
    return !has_approved(approvals, approver.person) &&
           std::ranges::count(own_evidence, evaluation.request.evidence[approver.evidence]) > 0;
  };
  // If a submitted approval does not count, store the request but tell the sender why.
  Answered<Done> outcome = Done{};
  if (!evaluation.status && std::ranges::any_of(evaluation.requester->approvers, is_discarded))
    outcome = Unexpected(evaluation.refused().refusal);
  QUORATE_CHECK(store_pending(client, evaluation, std::move(approvals), now));
  QUORATE_CHECK(record_token(std::move(evaluation), now));
  return outcome;
}

Status PendingRequests::store_pending(const Point& client, const RequestEvaluation& evaluation,
                                      std::vector<StoredApproval> approvals, const Now& now) {
  const statement::Statement& stmt = *evaluation.statement;
  const StoredRequest* before = inbox_.find(evaluation.statement_id);
  const bool is_new = before == nullptr;
  StoredRequest pending = is_new ? StoredRequest{.id = evaluation.statement_id,
                                                 .requester = evaluation.requester->person,
                                                 .root = stmt.root,
                                                 .what = in_one_line(stmt),
                                                 .since = time_s(journal_, now),
                                                 .not_after = stmt.not_after}
                                 : *before;
  pending.add_sender(client.bytes());
  if (evaluation.stored_approval) {
    pending.state = PendingState::signed_;
  } else {
    // A request stays in the signed state only while it would still be approved.
    if (!evaluation.status || pending.state != PendingState::signed_)
      pending.state = evaluation.status ? PendingState::ready : PendingState::waiting;
    pending.profile = evaluation.decision.profile_name;
    pending.approvals = std::move(approvals);
    std::erase_if(pending.declined, [&](const wire::Declined& decline) {
      return has_approved(pending.approvals, decline.person);
    });
  }
  const bool should_notify = is_new && pending.state == PendingState::waiting;
  QUORATE_CHECK(inbox_.put(std::move(pending), bare_request(evaluation), time_s(journal_, now)));
  if (should_notify && newly_pending_.size() < wire::max_pending)
    newly_pending_.push_back(evaluation.statement_id);
  return Done{};
}

// Writes a pending verdict for a request that an ID token authenticates. The token expires within
// minutes, and is accepted after that only if a verdict lists it. Without this verdict, a node that
// was not asked to sign would refuse all later approvals.
Status PendingRequests::record_token(RequestEvaluation evaluation, const Now& now) {
  const auto has_token = [](const statement::Requester& signer) {
    return signer.token.has_value();
  };
  if (!evaluation.is_pending() || std::ranges::none_of(evaluation.requester->requesters, has_token))
    return Done{};
  QUORATE_TRY(const std::uint64_t time_ms, journal_.validation_time_ms(now.wall_ms));
  const Root& root = roots_.all().at(evaluation.statement->root_id);
  std::optional<store::Transaction> transaction;
  QUORATE_CHECK(verdict_writer_.write(evaluation, root, std::nullopt, transaction, time_ms, now));
  if (!transaction) return Done{};
  QUORATE_CHECK(journal_.seal());
  return transaction->commit();
}

// Verifies and stores an approver's signed decline. A decline of an unknown request is ignored.
Answered<Done> PendingRequests::take_decline(const Point& client, const ByteArray<32>& id,
                                             const Decline& decline, const Now& now) {
  if (!brought_requests_.count(client.bytes(), limits::requests_brought_per_minute, ticks(now)))
    return limits::too_often("declines");
  if (decline.reason.size() > wire::max_reason_length)
    return refuse(Code::too_large, "the reason for declining a request must be at most 256 bytes");
  QUORATE_TRY(const ssh::Sshsig signature, ssh::Sshsig::parse_blob(decline.signature));
  QUORATE_CHECK(
      ssh::verify(signature, wire::decline_namespace, wire::decline_message(id, decline.reason)));
  const StoredRequest* stored = inbox_.find(id);
  if (stored == nullptr) return Done{};
  StoredRequest pending = *stored;
  std::optional<std::string> person = policy_.person_of(signature.key);
  if (pending.profile.empty() && !validator_.is_operator(person.value_or("")))
    person = config_.people.person_of(signature.key);
  if (!person)
    return refuse(Code::key_unknown,
                  "the key " + signature.key.fingerprint() + " is not known here");
  QUORATE_CHECK(validator_.check_not_revoked(*person, signature.key));
  QUORATE_TRY(const std::vector<std::string> approvers, approvers_under(pending.profile));
  if (*person == pending.requester || std::ranges::count(approvers, *person) == 0)
    return refuse(
        Code::requester_not_allowed,
        *person + " is not an approver of that request" +
            (*person == pending.requester ? ", and a requester can't decline their own request"
                                          : ""));
  QUORATE_TRY(const auto still_valid, valid_approvals(pending, time_s(journal_, now)));
  if (pending.state == PendingState::signed_)
    return refuse(Code::requester_not_allowed,
                  "that request is signed already, so it can't be declined");
  if (has_approved(still_valid, *person)) {
    return refuse(Code::requester_not_allowed,
                  *person + " has approved that request, and an approval can't be taken back");
  }
  const auto earlier = std::ranges::find(pending.declined, *person, &wire::Declined::person);
  if (earlier != pending.declined.end()) {
    earlier->reason = printable(decline.reason);
  } else if (pending.declined.size() < wire::max_names) {
    pending.declined.push_back({*person, printable(decline.reason)});
  }
  pending.add_sender(client.bytes());
  QUORATE_TRY(const Bytes bare, inbox_.request_of(id));
  if (!bare.empty()) QUORATE_CHECK(inbox_.put(std::move(pending), bare, time_s(journal_, now)));
  return Done{};
}

// --- Listing requests

// Returns the persons who may approve under `profile`, except those revoked by name. An empty
// profile stands for a change or a root's own certificate.
Result<std::vector<std::string>> PendingRequests::approvers_under(const std::string& profile) {
  std::vector<std::string> named = policy_.approvers_of(profile, "");
  if (profile.empty()) {
    for (const std::string& person : config_.people.names()) {
      if (config_.people.has_role(person, PersonRole::administrator)) named.push_back(person);
    }
  }
  const auto& profiles = policy_.contents().profiles;
  const auto found = std::ranges::find(profiles, profile, &policy::Profile::name);
  if (config_.follow &&
      (profile.empty() || (found != profiles.end() && validator_.is_for_operators(found->kind)))) {
    std::set<std::string> all = policy_.contents().group(changes::operators_group)->member_set;
    all.insert(named.begin(), named.end());
    named.assign(all.begin(), all.end());
  }
  std::vector<std::string> eligible;
  for (std::string& person : named) {
    QUORATE_TRY(const bool revoked, validator_.is_revoked(person, std::nullopt));
    if (!revoked) eligible.push_back(std::move(person));
  }
  return eligible;
}

// Summarizes a stored request under the current policy, revocation lists and time, which may differ
// from those under which it arrived.
Result<wire::PendingRequest> PendingRequests::pending_of(const StoredRequest& stored,
                                                         const std::vector<std::string>& approvers,
                                                         std::uint64_t now_s) {
  wire::PendingRequest out{stored.id,       {},          stored.state, printable(stored.requester),
                           stored.profile,  stored.root, stored.what,  stored.since,
                           stored.not_after};
  out.what = printable(out.what);
  out.declined = stored.declined;
  if (stored.state == PendingState::signed_) {
    for (const StoredApproval& approval : stored.approvals)
      out.approved_by.push_back(approval.person);
    return out;
  }
  QUORATE_TRY(const auto still_valid, valid_approvals(stored, now_s));
  if (still_valid.size() < stored.approvals.size()) out.state = PendingState::waiting;
  for (const StoredApproval& approval : still_valid) out.approved_by.push_back(approval.person);
  for (const std::string& person : approvers) {
    if (person != stored.requester && !has_approved(still_valid, person) &&
        std::ranges::count(stored.declined, person, &wire::Declined::person) == 0 &&
        out.may_approve.size() < wire::max_names) {
      out.may_approve.push_back(person);
    }
  }
  return out;
}

Result<std::vector<wire::PendingRequest>> PendingRequests::pending_for(const Point& client,
                                                                       ByteView id,
                                                                       const Now& now) {
  const config::Client* known = clients_.find(client);
  const bool sees_all = clients_.is_self(client) || clients_.is_operator_or_auditor(client);
  const std::string person = known != nullptr ? known->person : "";
  const std::uint64_t now_s = time_s(journal_, now);
  std::map<std::string, std::vector<std::string>> approvers;  // by profile
  std::vector<wire::PendingRequest> out;
  for (const StoredRequest& stored : inbox_.pending_requests()) {
    if (stored.not_after <= now_s || !text_of(stored.id).starts_with(text_of(id))) continue;
    if (!approvers.contains(stored.profile)) {
      QUORATE_TRY(approvers[stored.profile], approvers_under(stored.profile));
    }
    const std::vector<std::string>& eligible = approvers[stored.profile];
    // Timers see pending revocation lists, so that they can avoid superseding one with a renewal.
    const policy::Profile* const profile = policy_.contents().profile(stored.root, stored.profile);
    const bool concerns_timer = config_.follow && profile != nullptr &&
                                profile->kind == statement::Kind::revocation &&
                                policy_.is_in_group(person, changes::timers_group);
    if (!sees_all && !concerns_timer && person != stored.requester &&
        std::ranges::count(eligible, person) == 0 &&
        std::ranges::count(stored.senders, client.bytes()) == 0) {
      continue;
    }
    // Hide requests whose requester has been removed or revoked. A requester known only by an ID
    // token is named ISSUER:SUBJECT, and has no entry to look up.
    const bool is_known =
        stored.requester.find(':') != std::string::npos || policy_.has_person(stored.requester) ||
        config_.people.has(stored.requester) || validator_.is_operator(stored.requester);
    QUORATE_TRY(const bool revoked, validator_.is_revoked(stored.requester, std::nullopt));
    if (!is_known || revoked) continue;
    QUORATE_TRY(wire::PendingRequest pending, pending_of(stored, eligible, now_s));
    out.push_back(std::move(pending));
  }
  return out;
}

// Returns the encoded request with its valid approvals, or no bytes if its row is gone or damaged.
Result<Bytes> PendingRequests::request_with_approvals(const StoredRequest& stored,
                                                      std::uint64_t now_s) {
  QUORATE_TRY(const Bytes bare, inbox_.request_of(stored.id));
  Result<statement::Request> whole = statement::decode_request(bare);
  if (!whole) return Bytes();
  QUORATE_TRY(const auto still_valid, valid_approvals(stored, now_s));
  add_approvals(*whole, still_valid);
  return statement::encode(*whole);
}

Answered<InboxAnswer> PendingRequests::answer(const Point& client, const InboxCall& call,
                                              const Now& now) {
  if (!inbox_calls_.count(client.bytes(), limits::inbox_calls_per_minute, ticks(now)))
    return limits::too_often("asks for the inbox");
  ByteArray<32> id{};
  const bool has_submission = !call.approved.empty() || call.decline;
  if (call.id.size() > id.size() || (has_submission && call.id.size() < id.size()))
    return refuse(Code::malformed,
                  "malformed request: a request id must be 32 bytes; this is a bug in the client, "
                  "please report it");
  std::ranges::copy(call.id, id.begin());
  if (!call.approved.empty()) {
    QUORATE_TRY(statement::Request submitted, statement::decode_request(call.approved));
    if (statement::request_id(submitted.statement) != id)
      return refuse(Code::malformed,
                    "the submitted request does not match the request id that the client sent with "
                    "it; this is a bug in the client, please report it");
    QUORATE_CHECK(take_pending(client, std::move(submitted), now));
  }
  if (call.decline) QUORATE_CHECK(take_decline(client, id, *call.decline, now));
  QUORATE_TRY(std::vector<wire::PendingRequest> pending_requests,
              pending_for(client, call.id, now));
  if (!call.id.empty() && pending_requests.size() == 1) {
    wire::PendingRequest& only = pending_requests.front();
    QUORATE_TRY(only.request, request_with_approvals(*inbox_.find(only.id), time_s(journal_, now)));
  }
  return InboxAnswer{std::move(pending_requests)};
}

std::vector<wire::PendingRequest> PendingRequests::take_new() {
  std::vector<wire::PendingRequest> out;
  for (const ByteArray<32>& id : std::exchange(newly_pending_, {})) {
    const StoredRequest* stored = inbox_.find(id);
    if (stored == nullptr || stored->state != PendingState::waiting) continue;
    // Skip the request if the revocation lists cannot be read, since it could not be approved
    // anyway.
    const Result<std::vector<std::string>> approvers = approvers_under(stored->profile);
    if (!approvers) continue;
    Result<wire::PendingRequest> pending = pending_of(*stored, *approvers, stored->since);
    if (pending) out.push_back(*std::move(pending));
  }
  return out;
}

}  // namespace quorate::node
