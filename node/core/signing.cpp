#include "node/core/signing.h"

#include <algorithm>
#include <utility>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "crypto/base/refusal_class.h"
#include "node/core/planted.h"
#include "node/custody/rsa.h"
#include "proto/ceremony/rsa.h"

namespace quorate::node {

using ed25519::Point;

namespace {

// Authenticates all `answers` with a single identity signature. Each response gets that signature
// and its own position in the signed slice.
void sign_as_one_slice(const ed25519::SigningKey& identity,
                       std::span<PartialAnswer* const> answers) {
  if (answers.empty()) return;
  std::vector<Bytes> bodies;
  bodies.reserve(answers.size());
  for (PartialAnswer* answer : answers) bodies.push_back(std::move(answer->partial.body));
  ceremony::SignedSlice slice = ceremony::sign_slice(identity, bodies);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    answers[i]->partial = {std::move(bodies[i]), slice.signature};
    answers[i]->brief->slice = std::move(slice.positions[i]);
  }
}

// Converts an error to the form that is both sent to the client and hashed into the verdict.
Error as_recorded(const Error& cause) {
  Error error = refusal(cause).error;
  error.message = as_reason(std::move(error.message));
  return error;
}

// Adds the database keys that validating this request will look up. Malformed requests are skipped.
void add_keys_of_request(const SignCall& call, store::Verdicts::Ahead& ahead) {
  const Result<statement::Request> decoded = statement::decode_request(call.request);
  if (!decoded) return;
  const Result<statement::Statement> stmt = statement::parse(decoded->statement);
  if (!stmt) return;
  const encoding::Hash id = statement::request_id(decoded->statement);
  ahead.requests.emplace_back(stmt->not_after, id);
  const statement::Kind kind = plain_kind(stmt->kind);
  if (kind == statement::Kind::ssh_user || kind == statement::Kind::ssh_host)
    ahead.serials.emplace_back(stmt->root_id, serial_of(*stmt, id));
}

void refuse_batch(Signing::Batch& batch, const Refused& answer, Slots& slots) {
  for (const Signing::Entry& entry : batch.entries) slots[entry.call_index] = answer;
  batch.end();  // verdicts that are not durable must not reach a client
}

ceremony::RsaContext context_of(const RsaWork& work) {
  return {work.share.root, static_cast<std::uint64_t>(work.share.epoch), work.request_id};
}

Result<std::vector<custody::ProvenPartial>> make_partials(
    std::span<const RsaWork* const> together) {
  const RsaWork& first = *together.front();
  std::vector<custody::ProvenPartial> results;
  if (first.wants_proof) {
    QUORATE_TRY(custody::ProvenPartial proven,
                first.custody->rsa_prove(first.share, first.to_be_signed,
                                         ceremony::proof_context(context_of(first))));
    results.push_back(std::move(proven));
    return results;
  }
  std::vector<ByteView> messages;
  messages.reserve(together.size());
  for (const RsaWork* work : together) messages.emplace_back(work->to_be_signed);
  QUORATE_TRY(std::vector<Bytes> partials, first.custody->rsa_partials(first.share, messages));
  results.reserve(partials.size());
  for (Bytes& partial : partials) results.push_back({std::move(partial), std::nullopt});
  return results;
}

PartialAnswer signed_partial(const RsaWork& work, custody::ProvenPartial proven) {
  ceremony::RsaBody body{context_of(work), encoding::document(work.to_be_signed), work.share.holder,
                         std::move(proven.partial)};
  PartialAnswer answer{ceremony::sign(*work.identity, body), work.verdict, {}};
  body.proof = std::move(proven.proof);
  if (body.proof) answer.proof = ceremony::sign(*work.identity, body);
  return answer;
}

}  // namespace

const frost::Commitment& Signing::Entry::own() const {
  const frost::Commitment* const found = package ? package->find(root.share->holder) : nullptr;
  QUORATE_INVARIANT(found != nullptr);
  return *found;
}

custody::Clocks Signing::clocks_for_nonce_pairs(const Now& now) const {
  return {now.clocks.monotonic_ms, now.clocks.wall_minus_boot_ms, time_s(journal_, now)};
}

// Decoding points in bulk is twice as fast, so it is done for all calls before any is processed.
void Signing::decode_commitments(Batch& batch, std::span<const ClientCall> calls) {
  std::vector<custody::EncodedSession> sessions;
  std::vector<std::size_t> indices;
  batch.commitments.resize(calls.size());
  batch.entries.reserve(calls.size());
  for (std::size_t index = 0; index < calls.size(); ++index) {
    const auto* const call = std::get_if<SignCall>(&calls[index].call);
    if (call == nullptr) continue;
    if (!call->commitments) {
      batch.commitments[index] = Unexpected(call->commitments.error());
    } else if (!call->commitments->empty()) {
      sessions.push_back({{call->root, frost::Epoch{call->epoch}, calls[index].client.bytes()},
                          *call->commitments});
      indices.push_back(index);
    }
  }
  if (sessions.empty()) return;
  spread_(sessions.size(), [&](std::size_t begin, std::size_t end) {
    auto decoded = custody_.decode_sessions(std::span(sessions).subspan(begin, end - begin));
    for (std::size_t i = begin; i < end; ++i)
      batch.commitments[indices[i]] = std::move(decoded[i - begin]);
  });
}

void Signing::read_ahead(const Batch& batch, std::span<const ClientCall> calls,
                         const Guests& guests, const Now& now) {
  store::Verdicts::Ahead ahead;
  for (std::size_t index = 0; index < calls.size(); ++index) {
    const auto* const call = std::get_if<SignCall>(&calls[index].call);
    const Root* const found = call != nullptr ? roots_.find(call->root) : nullptr;
    if (found == nullptr || !guests.check_call_allowed(calls[index], now)) continue;
    add_keys_of_request(*call, ahead);
    const Root& root = *found;
    const auto& commitments = batch.commitments[index];
    if (!root.quorum || !root.share || !commitments) continue;
    const auto own =
        std::ranges::find(*commitments, root.share->holder, &frost::Commitment::signer);
    if (own == commitments->end()) continue;
    const Result<std::uint64_t> created_s = custody_.check_nonce(
        call->root, root.quorum->epoch, calls[index].client.bytes(), *own, now.clocks);
    if (created_s) ahead.nonces.emplace_back(*created_s, own->hiding.bytes());
  }
  // An error can be ignored: the individual queries will then fail too, and refuse each call.
  if (!ahead.requests.empty()) (void)store_.verdicts().read_ahead(ahead);
}

Result<Signing::Session> Signing::check_session(const Root& root, const Point& client,
                                                Result<std::vector<frost::Commitment>> commitments,
                                                const Now& now) {
  if (!commitments) return fail(Code::commitments_malformed, commitments.error().message);
  if (!root.record.signs_in_sessions()) {
    if (commitments->empty()) return Session{};
    return fail(Code::commitments_malformed,
                "the request has commitments, but an RSA root signs without commitments; this is a "
                "bug in the client, please report it");
  }
  // Require exactly t commitments, from members only and in ascending order, before the request is
  // validated or a nonce is spent.
  auto package = frost::Package::make(*root.quorum, {}, *std::move(commitments));
  if (!package) return fail(Code::commitments_malformed, package.error().message);
  const frost::Commitment* own = package->find(root.share->holder);
  if (own == nullptr) {
    return fail(Code::commitments_malformed,
                "this session is not for this node: the request has no commitment from it; this is "
                "a bug in the client, please report it");
  }
  const Result<std::uint64_t> created_s = custody_.check_nonce(
      root.record.root_id(), root.quorum->epoch, client.bytes(), *own, now.clocks);
  if (!created_s) {
    return fail(Code::nonce_unknown,
                "that commitment is not available at this node: it was used, is too old, or is "
                "from before a restart; run the command again to get a new one");
  }
  return Session{*std::move(package), *created_s};
}

void Signing::begin(Batch& batch, std::size_t index, const Point& client, const SignCall& call,
                    const Now& now, Slots& slots) {
  const Answered<const Root*> found = roots_.signer(call.root, call.epoch, &call.request, now);
  if (!found) {
    slots[index] = Refused{found.error()};
    return;
  }
  const Root& root = **found;
  Result<Session> session = check_session(root, client, std::move(batch.commitments[index]), now);
  if (!session) {
    Refused answer = Refused{refusal(session.error())};
    answer.fresh = fresh_commitments(root, client, now);
    slots[index] = std::move(answer);
    return;
  }
  const Result<std::uint64_t> time_ms = journal_.validation_time_ms(now.wall_ms);
  if (!time_ms) {
    slots[index] = Refused{refusal(time_ms.error())};
    return;
  }
  // Invalid evidence is free to make but costly to verify, so this limit is checked first.
  if (unknown_evidence_.is_full(client.bytes(), limits::unknown_evidence_per_minute, ticks(now))) {
    QUORATE_REACHED("core: too much evidence of strangers");
    Refusal busy{{Code::busy,
                  "this client sent too many requests with unknown or invalid credentials; try "
                  "again in a minute"}};
    busy.wait_s = limits::minute_wait_s;
    slots[index] = Refused{std::move(busy)};
    return;
  }
  Entry entry{index, client, call, root,
              validator_.validate(root, client, call, {*time_ms, ticks(now)})};
  entry.created_s = session->created_s;
  entry.package = std::move(session->package);
  RequestEvaluation& evaluation = entry.evaluation;
  evaluation.is_of_guest = clients_.is_guest(client);
  if (evaluation.waits_for_provider()) {
    QUORATE_REACHED("core: parked until a provider's keys are there");
    return;  // the empty slot tells the driver to submit the call again
  }
  if (evaluation.status) {
    if (const Answered<Done> allowed = check_limits(entry, now); !allowed) {
      slots[index] = Refused{allowed.error()};
      return;
    }
    // While the HSM is unavailable, the nonce pair is not spent, either in memory or on disk.
    entry.spends =
        root.record.signs_in_sessions() && custody_.health().state == custody::State::ready;
  } else {
    count_unknown_evidence(entry, now);
    evaluation.status = Unexpected(as_recorded(evaluation.status.error()));
  }
  if (!write_verdict(batch, entry, *time_ms, now, slots)) return;
  // Free the earlier verdicts, or a batch that repeats one request would hold many copies.
  evaluation.earlier = std::vector<StoredVerdict>();
  evaluation.earlier_of_first = std::vector<StoredVerdict>();
  batch.entries.push_back(std::move(entry));
}

// `nonce_spent` is detected before anything is written, so it affects only this call. Any other
// error may leave partial writes in the transaction, so the whole batch is rolled back and refused.
bool Signing::write_verdict(Batch& batch, Entry& entry, std::uint64_t time_ms, const Now& now,
                            Slots& slots) {
  RequestEvaluation& evaluation = entry.evaluation;
  std::optional<VerdictWriter::Spent> spent;
  if (entry.spends) spent = {entry.created_s, entry.own().hiding.bytes()};
  if (const Status written =
          verdict_writer_.write(evaluation, entry.root, spent, batch.transaction, time_ms, now);
      !written) {
    const Refused answer = Refused{refusal(written.error())};
    if (written.error().code == Code::nonce_spent) {
      QUORATE_REACHED("core: commitment spent on disk");
    } else {
      refuse_batch(batch, answer, slots);
    }
    slots[entry.call_index] = answer;
    return false;
  }
  if (!evaluation.verdict) {
    QUORATE_REACHED("core: refusal only counted");
    verdict_writer_.count_refusal(now);
    slots[entry.call_index] = evaluation.refused();
    return false;
  }
  return true;
}

// Counts the request against its client if it failed authentication. The entry must not
// be an approved one.
void Signing::count_unknown_evidence(const Entry& entry, const Now& now) {
  const RequestEvaluation& evaluation = entry.evaluation;
  const bool is_unauthenticated =
      !evaluation.requester &&
      refusal_class(evaluation.status.error().code) == RefusalClass::identity;
  // An ACME front end is exempt, because it acts for many subscribers and one of them must not lock
  // out the rest. `RequestValidator` limits the validation results that it may submit instead.
  const bool is_subscriber = evaluation.request_path == policy::RequestPath::finalize &&
                             clients_.has_role(entry.client, config::ClientRole::acme);
  if (is_unauthenticated && !is_subscriber) {
    (void)unknown_evidence_.count(entry.client.bytes(), limits::unknown_evidence_per_minute,
                                  ticks(now));
  }
}

// Charges an otherwise approved request against two limits: 5n - t + 1 sessions per request and
// client in ten minutes, and the requester's signatures per minute.
Answered<Done> Signing::check_limits(const Entry& entry, const Now& now) {
  ByteArray<64> session_key;
  std::ranges::copy(entry.evaluation.request_id, session_key.begin());
  std::ranges::copy(entry.client.bytes(), session_key.begin() + 32);
  const ceremony::MemberSet& quorum = entry.root.record.members;
  const std::size_t max_sessions = 5 * quorum.members.size() - quorum.threshold + 1;
  if (!sessions_.count(session_key, max_sessions, ticks(now))) {
    QUORATE_REACHED("core: too many sessions");
    return refuse(Code::too_many_sessions,
                  "this client opened " + std::to_string(max_sessions) +
                      " sessions for this request within ten minutes; wait, or make a new request");
  }
  const std::string& person = entry.evaluation.requester->person;
  if (!approvals_.count(bytes_of(person), limits_.approvals_per_minute, ticks(now))) {
    Refusal limited{{Code::rate_limited, person + " has reached this node's limit of signatures "
                                                  "for one person in a minute; try again later"}};
    limited.wait_s = limits::approvals_wait_s;
    return Unexpected(std::move(limited));
  }
  return Done{};
}

void Signing::commit_batch(Batch& batch, const Now& now, Slots& slots) {
  if (!batch.transaction) return;
  QUORATE_IF_PLANTED(receipt_before_commit,
                     return PlantedInCore::commit_batch(*this, batch, now, slots));
  Status durable = journal_.seal();
  if (durable) durable = batch.transaction->commit();
  if (!durable) {
    QUORATE_REACHED("core: commit failed");
    refuse_batch(batch, Refused{refusal(durable.error())}, slots);
    return;
  }
  answer_durable(batch, now, slots);
  for (const Entry& entry : batch.entries)
    pending_.note_verdict(entry.client, entry.evaluation, now);
  batch.end();
}

// Attaches a ledger receipt to each verdict, and signs the approved requests. The batch's
// transaction must have been committed.
void Signing::answer_durable(Batch& batch, const Now& now, Slots& slots) {
  std::map<RootId, std::vector<Entry*>> approved;
  std::vector<Entry*> rsa_entries;
  ledger::Ledger::RangeRoots read;
  for (Entry& entry : batch.entries) {
    RequestEvaluation& evaluation = entry.evaluation;
    auto receipt = journal_.receipt(evaluation.leaf, &read);
    if (!receipt) {
      slots[entry.call_index] = Refused{refusal(receipt.error())};
      continue;
    }
    evaluation.verdict->receipt = *std::move(receipt);
    if (!evaluation.status) {
      journal_.sign(*evaluation.verdict);
      slots[entry.call_index] = evaluation.refused();
    } else if (entry.root.record.signs_in_sessions() && !entry.spends) {
      QUORATE_REACHED("core: token away when the verdict was written");
      slots[entry.call_index] =
          refused_after_approval(entry, {Code::custody_unavailable, custody_.health().advice}, now);
    } else {
      switch (entry.root.record.algorithm()) {
        case ceremony::Algorithm::ed25519: approved[entry.call.root].push_back(&entry); break;
        case ceremony::Algorithm::rsa:
          journal_.sign(*evaluation.verdict);
          rsa_entries.push_back(&entry);
      }
    }
  }
  for (const auto& [root, entries] : approved) sign_partials(entries, now, slots);
  sign_rsa(batch, rsa_entries, slots);
}

// Builds the refusal for a request that was approved but could not be signed. It includes the
// approving verdict, which is already in the ledger.
Refused Signing::refused_after_approval(Entry& entry, const Error& error, const Now& now) {
  journal_.sign(*entry.evaluation.verdict);
  Refused answer = Refused{refusal(error)};
  answer.verdict = ledger::encode(*entry.evaluation.verdict);
  if (answer.refusal.error.code == Code::nonce_unknown)
    answer.fresh = fresh_commitments(entry.root, entry.client, now);
  return answer;
}

// Computes the FROST partial signatures for `entries`, which must all be for the same root. Guests
// get no fresh commitments here, because their nonce quota is charged only on `Commit`.
void Signing::sign_partials(std::span<Entry* const> entries, const Now& now, Slots& slots) {
  const Root& root = entries.front()->root;
  std::vector<custody::PartialOrder> orders;
  orders.reserve(entries.size());
  for (Entry* entry : entries) {
    entry->package->set_message(entry->evaluation.to_be_signed);
    orders.push_back({entry->client.bytes(), *std::exchange(entry->package, std::nullopt),
                      clients_.is_guest(entry->client) || QUORATE_SOMETIMES("core: no fresh pairs")
                          ? 0
                          : fresh_nonce_pairs});
  }
  auto partials =
      custody_.frost_partials(root.share_ref(), orders, clocks_for_nonce_pairs(now), spread_);
  const ByteArray<16> boot = custody_.nonce_boot_id();
  const RootId root_id = root.record.root_id();
  spread_(entries.size(), [&](std::size_t begin, std::size_t end) {
    std::vector<PartialAnswer*> brief;
    for (std::size_t i = begin; i < end; ++i) {
      if (!partials[i]) continue;
      Entry& entry = *entries[i];
      auto& answer = std::get<PartialAnswer>(slots[entry.call_index].emplace(PartialAnswer{}));
      answer.partial.body =
          ceremony::encode({ceremony::session(root_id, orders[i].package), partials[i]->partial});
      if (entry.call.is_brief) {
        answer.brief = ceremony::Brief{{}, partials[i]->group_commitment};
        brief.push_back(&answer);
      } else {
        answer.partial.signature =
            encoding::sign(identity_, ceremony::partial_label, answer.partial.body);
        journal_.sign(*entry.evaluation.verdict);
      }
      answer.verdict = ledger::encode(*entry.evaluation.verdict);
      if (!partials[i]->fresh.empty())
        answer.fresh = {root_id, root.record.members.epoch, boot, std::move(partials[i]->fresh)};
    }
    sign_as_one_slice(identity_, brief);
  });
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (!partials[i])
      slots[entries[i]->call_index] = refused_after_approval(*entries[i], partials[i].error(), now);
  }
}

// Computes the RSA partial signatures, or defers them to the caller. RSA signing spends no nonce,
// and a repeated request yields the same partial signature.
void Signing::sign_rsa(const Batch& batch, std::span<Entry* const> entries, Slots& slots) const {
  std::vector<RsaWork> own;
  std::vector<RsaWork>& all = batch.deferred != nullptr ? *batch.deferred : own;
  for (const Entry* entry : entries) {
    const custody::RsaShareRef share = entry->root.rsa_share();
    all.push_back({entry->call_index, share, entry->evaluation.request_id,
                   entry->evaluation.to_be_signed, ledger::encode(*entry->evaluation.verdict),
                   entry->call.wants_proof, custody_.is_known_resident(share.key), &custody_,
                   &identity_});
    slots[entry->call_index] = PartialAnswer{{}, all.back().verdict, {}};
  }
  for (std::size_t next = 0; next < own.size();) {
    std::vector<const RsaWork*> together = {&own[next++]};
    while (next < own.size() && together.size() < RsaWork::max_together &&
           together.front()->goes_with(own[next]))
      together.push_back(&own[next++]);
    std::vector<Answer> answers = compute_partials(together);
    for (std::size_t i = 0; i < together.size(); ++i)
      slots[together[i]->call_index] = std::move(answers[i]);
  }
}

// --- Commitments, either requested by `Commit` or attached to a refusal

std::optional<Commitments> Signing::fresh_commitments(const Root& root, const Point& client,
                                                      const Now& now) {
  if (!root.record.signs_in_sessions() || clients_.is_guest(client) ||
      QUORATE_SOMETIMES("core: no fresh pairs"))
    return std::nullopt;
  auto pairs = custody_.frost_nonces(root.share_ref(), client.bytes(), fresh_nonce_pairs,
                                     clocks_for_nonce_pairs(now), custody::EvictionPolicy::old);
  // Fresh commitments are optional, since the client can ask for more. A failure here must not
  // replace the response that is already prepared.
  if (!pairs) return std::nullopt;
  return Commitments{root.record.root_id(), root.record.members.epoch, custody_.nonce_boot_id(),
                     std::move(*pairs)};
}

Answered<const Root*> Signing::admit_commit(const Point& client, const Commit& call,
                                            const Now& now) {
  const Answered<const Root*> root = roots_.signer(call.root, call.epoch, nullptr, now);
  if (!root) return root;
  if (!(*root)->record.signs_in_sessions())
    return refuse(Code::commitments_malformed,
                  "commitments were requested, but an RSA root signs without commitments; this is "
                  "a bug in the client, please report it");
  if (call.count < 1 || call.count > ceremony::max_pairs)
    return refuse(Code::malformed,
                  "a client may request 1 to 64 commitments at a time; this is a bug in the "
                  "client, please report it");
  if (!commits_.count(client.bytes(), limits_.commits_per_second, ticks(now)) ||
      QUORATE_SOMETIMES("core: busy")) {
    return Unexpected(refusal({Code::busy, "this client asks for commitments too often"}));
  }
  if (!pairs_.count(client.bytes(), limits_.nonce_pairs_per_second, ticks(now), call.count)) {
    return Unexpected(refusal({Code::busy, "this client asks for too many commitments at once"}));
  }
  return root;
}

// The calls are grouped so that custody is invoked once per root. A client sends a `Commit` with
// every request to a node that has been slow. If each cost a disk sync and an unsealing of the
// share, that node would never catch up.
void Signing::answer_commits(std::span<const ClientCall> calls,
                             std::span<const std::size_t> indices, const Now& now, Slots& slots) {
  struct RootBatch {
    const Root* root = nullptr;
    std::vector<std::size_t> call_indexes;
    std::vector<custody::NonceOrder> orders;
  };
  std::map<RootId, RootBatch> admitted;
  for (const std::size_t index : indices) {
    const Point& client = calls[index].client;
    const auto& call = std::get<Commit>(calls[index].call);
    const Answered<const Root*> root = admit_commit(client, call, now);
    if (!root) {
      slots[index] = Refused{root.error()};
      continue;
    }
    RootBatch& of_root = admitted[call.root];
    of_root.root = *root;
    of_root.call_indexes.push_back(index);
    of_root.orders.push_back(
        {client.bytes(), clients_.is_guest(client)
                             ? std::min(call.count, Passes::nonce_pairs_at_once)
                             : call.count});
  }
  for (const auto& [id, of_root] : admitted) {
    auto commitments = custody_.frost_nonces(of_root.root->share_ref(), of_root.orders,
                                             clocks_for_nonce_pairs(now));
    QUORATE_IF_PLANTED(nonces_on_disk, PlantedInCore::save_nonces(store_, custody_));
    for (std::size_t i = 0; i < commitments.size(); ++i) {
      slots[of_root.call_indexes[i]] =
          commitments[i] ? Answer(Commitments{id, of_root.root->record.members.epoch,
                                              custody_.nonce_boot_id(), *std::move(commitments[i])})
                         : Answer(Refused{refusal(commitments[i].error())});
    }
  }
}

// Shares that reside in the HSM are not grouped. The HSM is no faster on a group, so grouping would
// only make the first response wait for the last.
bool RsaWork::goes_with(const RsaWork& other) const {
  return !wants_proof && !other.wants_proof && !is_resident && share.root == other.share.root &&
         share.epoch == other.share.epoch && share.key == other.share.key;
}

std::vector<Answer> compute_partials(std::span<const RsaWork* const> together) {
  for (const RsaWork* work : together.subspan(1))
    QUORATE_INVARIANT(together.front()->goes_with(*work));
  Result<std::vector<custody::ProvenPartial>> partials = make_partials(together);
  std::vector<Answer> answers;
  answers.reserve(together.size());
  for (std::size_t i = 0; i < together.size(); ++i) {
    if (partials) {
      answers.emplace_back(signed_partial(*together[i], std::move((*partials)[i])));
    } else {
      answers.emplace_back(Refused{refusal(partials.error()), {}, together[i]->verdict});
    }
  }
  return answers;
}

}  // namespace quorate::node
