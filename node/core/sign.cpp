// The order of one signature: epoch and commitments, then the judgement, then the verdict on disk,
// then and only then the nonce. What comes together shares the disk's sync.

#include <algorithm>
#include <utility>

#include "crypto/base/invariant.h"
#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "node/core/limits.h"
#include "node/core/planted.h"
#include "proto/ceremony/signing_session.h"

namespace quorate::node {

using ed25519::Point;

namespace {

// One signature for all, and each gets its place under it.
void sign_as_one_slice(const ed25519::SigningKey& identity,
                       std::span<PartialAnswer* const> answers) {
  if (answers.empty()) return;
  std::vector<Bytes> bodies;
  bodies.reserve(answers.size());
  for (PartialAnswer* answer : answers) bodies.push_back(std::move(answer->partial.body));
  signing::SignedSlice slice = signing::sign_slice(identity, bodies);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    answers[i]->partial = {std::move(bodies[i]), slice.signature};
    answers[i]->brief->slice = std::move(slice.places[i]);
  }
}

Error as_recorded(const Error& cause) {
  Error error = refusal(cause).error;
  error.message = as_reason(std::move(error.message));
  return error;
}

}  // namespace

std::string as_reason(std::string message) {
  if (message.size() > record::reason_limit) message.resize(record::reason_limit);
  std::replace_if(
      message.begin(), message.end(), [](char c) { return c < 0x20 || c > 0x7e; }, '?');
  return message;
}

const frost::Commitment& Core::Entry::own() const {
  const frost::Commitment* const found = package ? package->find(root.share->holder) : nullptr;
  QUORATE_INVARIANT(found != nullptr);
  return *found;
}

custody::Clocks Core::clocks_for_pairs(const Now& now) const {
  return {now.clocks.monotonic_ms, now.clocks.wall_minus_boot_ms, time_s(now)};
}

// Points are decoded twice as fast where many are, so this is done before any ask has its turn.
void Core::decode_commitments(Batch& batch, std::span<const Asked> asks) {
  std::vector<custody::EncodedSession> sessions;
  std::vector<std::size_t> places;
  batch.commitments.resize(asks.size());
  for (std::size_t place = 0; place < asks.size(); ++place) {
    const auto* const ask = std::get_if<SignAsk>(&asks[place].ask);
    if (ask == nullptr) continue;
    if (!ask->commitments) {
      batch.commitments[place] = Unexpected(ask->commitments.error());
    } else if (!ask->commitments->empty()) {
      sessions.push_back(
          {{ask->root, frost::Epoch{ask->epoch}, asks[place].client.bytes()}, *ask->commitments});
      places.push_back(place);
    }
  }
  if (sessions.empty()) return;
  parts_.spread(sessions.size(), [&](std::size_t begin, std::size_t end) {
    auto decoded = parts_.custody.decode_sessions(std::span(sessions).subspan(begin, end - begin));
    for (std::size_t i = begin; i < end; ++i)
      batch.commitments[places[i]] = std::move(decoded[i - begin]);
  });
}

Result<Core::Session> Core::check_session(const Root& root, const Point& client,
                                          Result<std::vector<frost::Commitment>> commitments,
                                          const Now& now) {
  if (!commitments) return fail(Code::commitments_malformed, commitments.error().message);
  if (!root.record.signs_in_sessions()) {
    if (commitments->empty()) return Session{};
    return fail(Code::commitments_malformed, "an RSA root signs without commitments");
  }
  // Exactly t, ascending, members only: before anything is judged or spent.
  auto package = frost::Package::make(*root.quorum, {}, *std::move(commitments));
  if (!package) return fail(Code::commitments_malformed, package.error().message);
  const frost::Commitment* own = package->find(root.share->holder);
  if (own == nullptr) {
    return fail(Code::commitments_malformed, "this session is not for this node");
  }
  const Result<std::uint64_t> made_s = parts_.custody.check_nonce(
      root.record.root_id(), root.quorum->epoch, client.bytes(), *own, now.clocks);
  if (!made_s) {
    return fail(Code::nonce_unknown,
                "this node does not hold that commitment unused: it was used,"
                " is too old, or is from before a restart");
  }
  return Session{*std::move(package), *made_s};
}

void Core::begin_signing(Batch& batch, std::size_t place, const Point& client, const SignAsk& ask,
                         const Now& now, Slots& slots) {
  const Answered<const Root*> found = find_root(ask.root, ask.epoch, &ask.request, now);
  if (!found) {
    slots[place] = refused(found.error());
    return;
  }
  const Root& root = **found;
  Result<Session> session = check_session(root, client, std::move(batch.commitments[place]), now);
  if (!session) {
    Refused answer = refused(refusal(session.error()));
    answer.fresh = fresh_commitments(root, client, now);
    slots[place] = std::move(answer);
    return;
  }
  const Result<std::uint64_t> time_ms = journal_.judging_time_ms(now.wall_ms);
  if (!time_ms) {
    slots[place] = refused(refusal(time_ms.error()));
    return;
  }
  // Verifying what nobody signed costs this node's time, and the client nothing.
  if (strangers_.is_full(client.bytes(), limits::strangers_a_minute, ticks(now))) {
    QUORATE_REACHED("core: too much evidence of strangers");
    Refusal busy{{Code::busy, "this client brought too much evidence that is nobody's"}};
    busy.wait_s = limits::minute_wait_s;
    slots[place] = refused(std::move(busy));
    return;
  }
  Entry entry{place, client, ask, root, judge(root, client, ask, {*time_ms, ticks(now)})};
  entry.made_s = session->made_s;
  entry.package = std::move(session->package);
  Judged& judged = entry.judged;
  judged.is_of_guest = is_guest(client);
  if (judged.waits_for_provider()) {
    QUORATE_REACHED("core: parked until a provider's keys are there");
    return;  // the place stays empty: it is asked again
  }
  if (judged.status) {
    if (const Answered<Done> open = check_limits(entry, now); !open) {
      slots[place] = refused(open.error());
      return;
    }
    // A token that is away costs no nonce: nothing is spent, in the pool or on disk.
    entry.spends =
        root.record.signs_in_sessions() && parts_.custody.health().state == custody::State::ready;
  } else {
    count_stranger(entry, now);
    judged.status = Unexpected(as_recorded(judged.status.error()));
  }
  if (const Status written = write_verdict(batch, entry, *time_ms, now); !written) {
    const Refused answer = refused(refusal(written.error()));
    if (written.error().code == Code::nonce_spent) {
      QUORATE_REACHED("core: commitment spent on disk");
    } else {
      refuse_batch(batch, answer, slots);
    }
    slots[place] = answer;
    return;
  }
  if (!judged.verdict) {
    QUORATE_REACHED("core: refusal only counted");
    if (uncounted_refusals_++ == 0) uncounted_since_ms_ = now.wall_ms;
    slots[place] = refused_by(judged);
    return;
  }
  // Else a batch of asks for one request would hold as many copies of its verdicts.
  judged.earlier = std::vector<StoredVerdict>();
  judged.earlier_of_first = std::vector<StoredVerdict>();
  batch.entries.push_back(std::move(entry));
}

// Of a request that was not approved.
void Core::count_stranger(const Entry& entry, const Now& now) {
  const Judged& judged = entry.judged;
  const bool is_stranger = !judged.requester && number(judged.status.error().code) >= 200 &&
                           number(judged.status.error().code) < 300;
  // A front end speaks for many, of whom none may shut the others out. Its validation results have
  // a limit.
  const bool is_subscriber = judged.way == policy::Way::finalize && is_front_end(entry.client);
  if (is_stranger && !is_subscriber) {
    (void)strangers_.count(entry.client.bytes(), limits::strangers_a_minute, ticks(now));
  }
}

Answered<Done> Core::check_limits(const Entry& entry, const Now& now) {
  ByteArray<64> session_key;
  std::ranges::copy(entry.judged.request_id, session_key.begin());
  std::ranges::copy(entry.client.bytes(), session_key.begin() + 32);
  const ceremony::Side& quorum = entry.root.record.members;
  const std::size_t most_sessions = 5 * quorum.members.size() - quorum.threshold + 1;
  if (!sessions_.count(session_key, most_sessions, ticks(now))) {
    QUORATE_REACHED("core: too many sessions");
    return refuse(Code::too_many_sessions,
                  "this client opened " + std::to_string(most_sessions) +
                      " sessions for this request within ten minutes; wait, or ask anew");
  }
  const std::string& person = entry.judged.requester->person;
  if (!approvals_.count(bytes_of(person), config_.limits.approvals_a_minute, ticks(now))) {
    Refusal limited{{Code::rate_limited, person +
                                             " was given as many signatures as this node gives one"
                                             " person in a minute; ask again later"}};
    limited.wait_s = limits::approvals_wait_s;
    return Unexpected(std::move(limited));
  }
  return Done{};
}

void Core::refuse_batch(Batch& batch, const Refused& answer, Slots& slots) {
  for (const Entry& entry : batch.entries) slots[entry.place] = answer;
  batch.end();  // what is not durable is not said
}

void Core::commit_batch(Batch& batch, const Now& now, Slots& slots) {
  if (!batch.transaction) return;
  QUORATE_IF_PLANTED(receipt_before_commit, return Planted::commit_batch(*this, batch, now, slots));
  Status durable = journal_.seal();
  if (durable) durable = batch.transaction->commit();
  if (!durable) {
    QUORATE_REACHED("core: commit failed");
    refuse_batch(batch, refused(refusal(durable.error())), slots);
    return;
  }
  answer_durable(batch, now, slots);
  for (const Entry& entry : batch.entries) note_pending(entry, now);
  batch.end();
}

Refused Core::refused_by(const Judged& judged) const {
  Refused answer = refused(Refusal{judged.status.error()});
  answer.refusal.wait_s = judged.wait_s;
  if (judged.verdict) {
    answer.verdict = record::encode(*judged.verdict);
    answer.salt = judged.reason_salt;
  }
  return answer;
}

void Core::answer_durable(Batch& batch, const Now& now, Slots& slots) {
  std::map<RootId, std::vector<Entry*>> approved;
  std::vector<Entry*> of_rsa;
  ledger::Ledger::RangeRoots read;
  for (Entry& entry : batch.entries) {
    Judged& judged = entry.judged;
    auto receipt = journal_.receipt(judged.leaf, &read);
    if (!receipt) {
      slots[entry.place] = refused(refusal(receipt.error()));
      continue;
    }
    judged.verdict->receipt = *std::move(receipt);
    if (!judged.status) {
      journal_.sign(*judged.verdict);
      slots[entry.place] = refused_by(judged);
    } else if (entry.root.record.signs_in_sessions() && !entry.spends) {
      QUORATE_REACHED("core: token away when the verdict was written");
      slots[entry.place] = refused_after_approval(
          entry, {Code::custody_unavailable, parts_.custody.health().advice}, now);
    } else {
      switch (entry.root.record.algorithm()) {
        case ceremony::Algorithm::ed25519: approved[entry.ask.root].push_back(&entry); break;
        case ceremony::Algorithm::rsa: journal_.sign(*judged.verdict); of_rsa.push_back(&entry);
      }
    }
  }
  for (const auto& [root, entries] : approved) sign_partials(entries, now, slots);
  sign_rsa(batch, of_rsa, slots);
}

Refused Core::refused_after_approval(Entry& entry, const Error& error, const Now& now) {
  journal_.sign(*entry.judged.verdict);
  Refused answer = refused(refusal(error));
  answer.verdict = record::encode(*entry.judged.verdict);
  if (answer.refusal.error.code == Code::nonce_unknown)
    answer.fresh = fresh_commitments(entry.root, entry.client, now);
  return answer;
}

// All of one root.
void Core::sign_partials(std::span<Entry* const> entries, const Now& now, Slots& slots) {
  const Root& root = entries.front()->root;
  std::vector<custody::PartialOrder> orders;
  orders.reserve(entries.size());
  for (Entry* entry : entries) {
    entry->package->set_message(entry->judged.to_be_signed);
    orders.push_back(
        {entry->client.bytes(), *std::exchange(entry->package, std::nullopt),
         is_guest(entry->client) || QUORATE_SOMETIMES("core: no fresh pairs") ? 0 : fresh_pairs});
  }
  auto made =
      parts_.custody.frost_partials(root.share_ref(), orders, clocks_for_pairs(now), parts_.spread);
  const ByteArray<16> boot = parts_.custody.nonce_boot_id();
  const RootId root_id = root.record.root_id();
  parts_.spread(entries.size(), [&](std::size_t begin, std::size_t end) {
    std::vector<PartialAnswer*> brief;
    for (std::size_t i = begin; i < end; ++i) {
      if (!made[i]) continue;
      Entry& entry = *entries[i];
      auto& answer = std::get<PartialAnswer>(slots[entry.place].emplace(PartialAnswer{}));
      answer.partial.body =
          signing::encode({signing::session(root_id, orders[i].package), made[i]->partial});
      if (entry.ask.is_brief) {
        answer.brief = signing::Brief{{}, made[i]->group_commitment};
        brief.push_back(&answer);
      } else {
        answer.partial.signature =
            layout::sign(parts_.identity, signing::partial_label, answer.partial.body);
        journal_.sign(*entry.judged.verdict);
      }
      answer.verdict = record::encode(*entry.judged.verdict);
      if (!made[i]->fresh.empty())
        answer.fresh = {root_id, root.record.members.epoch, boot, std::move(made[i]->fresh)};
    }
    sign_as_one_slice(parts_.identity, brief);
  });
  for (std::size_t i = 0; i < entries.size(); ++i) {
    if (!made[i])
      slots[entries[i]->place] = refused_after_approval(*entries[i], made[i].error(), now);
  }
}

}  // namespace quorate::node
