#include "node/ceremony/ceremonies.h"

#include <algorithm>

#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "proto/ceremony/blame.h"
#include "proto/encoding/layout.h"
#include "proto/wire/states.h"

namespace quorate::node {

using ceremony::AbortReason;
using store::CeremonyState;
using store::Mark;

Status Ceremonies::start(std::uint64_t now_ms) {
  context_.set_time(now_ms);
  roots_.start(now_ms);
  QUORATE_CHECK(roots_.mark_all_stale());
  QUORATE_TRY(const auto confirmed, store_.ceremonies().of_state(CeremonyState::confirmed));
  if (!confirmed.empty()) QUORATE_REACHED("ceremonies: confirmed and not active at a start");
  return roots_.read(now_ms);
}

Status Ceremonies::read_again(std::uint64_t now_ms) {
  context_.set_time(now_ms);
  QUORATE_CHECK(roots_.mark_all_stale());
  is_destroying_due_ = true;
  // The background jobs of a failed locked transaction never ran, so no step may wait for them.
  arithmetic_.forget_jobs();
  return Done{};
}

CeremonyReply Ceremonies::answer(const ceremony::Call& call, std::uint64_t now_ms,
                                 std::optional<containers::BackgroundJob>* job) {
  QUORATE_CHECK(update_roots(now_ms));
  QUORATE_CHECK(expire());
  arithmetic_.begin_step(job);
  CeremonyReply reply = std::visit([this](const auto& step) { return on(step); }, call);
  arithmetic_.end_step();
  return reply;
}

Status Ceremonies::tidy(std::uint64_t now_ms) {
  QUORATE_CHECK(update_roots(now_ms));
  QUORATE_CHECK(expire());
  keys_.destroy_marked(now_ms / 1000);
  return Done{};
}

Status Ceremonies::update_roots(std::uint64_t now_ms) {
  context_.set_time(now_ms);
  QUORATE_CHECK(roots_.read(now_ms));
  if (is_replica()) {
    catch_up_with_token(now_ms);
    // An idle replica gets here without `watch_clock()`. It must not retire a root based on a time
    // that has not been checked for jumps.
    if (now_ms != watched_ms_) return Done{};
  }
  const Result<std::uint64_t> now_s = context_.validation_time_s();
  if (!now_s || !is_clock_steady_) return Done{};
  for (const auto& [root_name, root] : roots_.all()) {
    // A failed write can be ignored: the root is already turned off, and the next call retries.
    if (const auto* due = root.retirement_due(*now_s)) (void)retire(root, *due);
  }
  return roots_.read(now_ms);
}

void Ceremonies::catch_up_with_token(std::uint64_t now_ms) {
  // Polling is throttled, because a token that is slow to fail blocks all replicas. A missing key
  // prevents signing and is polled often, whereas destroying old keys can wait.
  const std::uint64_t every_ms = awaits_key() ? 1000 : 15'000;
  if ((awaits_key() || are_keys_left()) &&
      (now_ms < keys_polled_ms_ || now_ms - keys_polled_ms_ >= every_ms)) {
    keys_polled_ms_ = now_ms;
    is_destroying_due_ |= are_keys_left();  // An idle replica never runs `tidy()`.
    roots_.poll_keys(now_ms);
  }
  // The replica that ended an epoch may have died before it destroyed the key.
  if (std::exchange(is_destroying_due_, false)) keys_.destroy_marked(now_ms / 1000);
}

Result<std::string> Ceremonies::state_of(const CeremonyRow& row) {
  if (row.state != CeremonyState::confirmed) return std::string(name(row.state));
  if (!row.candidate && roots_.find(row.root) != nullptr)
    return std::string(name(wire::CeremonyState::superseded));
  QUORATE_TRY(const bool is_spoiled, store_.marks().has(store::Mark::spoiled, row.id));
  return std::string(
      name(is_spoiled ? wire::CeremonyState::spoiled : wire::CeremonyState::confirmed));
}

Status Ceremonies::finish_handover(const store::HandOverRow& row,
                                   const std::set<Bytes>& retirements,
                                   const std::function<Status()>& writes) {
  QUORATE_TRY(const std::optional<std::string> root, store_.roots().name_of(row.root_id));
  if (!root)
    return fail(Code::io,
                "the node's database is damaged: a stored hand-over belongs to an unknown root; "
                "replace the node, and never restore it from a backup");
  QUORATE_TRY(const auto known, store_.retirements().of_root(row.root_id));
  roots_.mark_stale(*root);
  return context_.durably([&]() -> Status {
    QUORATE_CHECK(writes());
    for (const Bytes& body : retirements) {
      if (std::ranges::count(known, body, &store::RetirementRow::body) > 0 ||
          QUORATE_PLANTED(retirement_not_handed_over))
        continue;
      QUORATE_TRY(const ceremony::Retirement retirement, ceremony::decode_retirement(body));
      const bool is_drill = retirement.what == ceremony::Retirement::What::drill;
      QUORATE_CHECK(store_.retirements().put(
          {row.root_id, body, is_drill ? retirement.until : ceremony::ends_on_confirmation}));
    }
    return store_.handovers().end_waiting(row.root_id, row.epoch, store::HandOverRow::State::done);
  });
}

// Returns the public messages that this node has of a ceremony, so that a leader can resume it.
// `call.ceremony` is an id, or the transcript hash of an activated epoch.
CeremonyReply Ceremonies::on(const ceremony::call::Fetch& call) {
  QUORATE_TRY(std::optional<store::WaitingRow> waiting, store_.consents().waiting(call.ceremony));
  if (waiting) {
    QUORATE_TRY(std::vector<Bytes> administrators, store_.consents().administrators(waiting->id));
    return ceremony::SignedTranscript{
        std::move(waiting->body), {}, {}, {}, std::move(administrators)};
  }
  QUORATE_TRY(std::optional<CeremonyRow> row, store_.ceremonies().certified(call.ceremony));
  if (!row) {
    QUORATE_TRY(row, context_.find(call.ceremony));
  }
  ceremony::SignedTranscript known{std::move(row->proposal), std::move(row->hellos),
                                   std::move(row->deals), std::move(row->confirms)};
  QUORATE_TRY(known.administrators, store_.consents().administrators(row->id));
  // Where the node does not have a step's full set of messages yet, it returns its own message.
  if (known.hellos.empty() && row->hello) known.hellos = {*row->hello};
  if (known.deals.empty() && row->deal) {
    QUORATE_TRY(const Proposal proposal, stored_proposal(known.proposal));
    // With an RSA dealer, `deal` holds this node's opening, which `Fetch` must not disclose.
    if (!proposal.has_rsa_dealer()) known.deals = {*row->deal};
  }
  if (known.confirms.empty() && row->answer && row->state == CeremonyState::confirmed) {
    known.confirms = {*row->answer};
  }
  return known;
}

// --- Ending a ceremony without activation: by rejection, by evidence of a fault, or by expiry

CeremonyReply Ceremonies::on(const ceremony::call::Reject& call) {
  QUORATE_TRY(std::optional<store::WaitingRow> waiting, store_.consents().waiting(call.ceremony));
  if (waiting) {
    QUORATE_CHECK(consent_.rejection(call.ceremony, call.signature));
    waiting->is_rejected = true;
    // The rejection must be remembered for as long as the retirement could be submitted again.
    if (const auto retirement = ceremony::decode_retirement(waiting->body))
      waiting->not_after = retirement->until;
    QUORATE_CHECK(context_.durably([&] { return store_.consents().put(*waiting); }));
    return std::string("rejected");
  }
  QUORATE_TRY(CeremonyRow row, context_.find(call.ceremony));
  QUORATE_CHECK(consent_.rejection(call.ceremony, call.signature));
  return context_.abort(std::move(row), AbortReason::by_operator);
}

CeremonyReply Ceremonies::on(const ceremony::call::Evidence& call) {
  QUORATE_TRY(CeremonyRow row, context_.find(call.ceremony));
  QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
  encoding::Writer encoded_hellos;
  for (const Signed& hello : row.hellos) encoded_hellos.blob(hello.body).raw(hello.signature);
  const auto validate = [proposal, hellos = row.hellos, messages = call.messages] {
    return ceremony::validate_evidence(proposal, hellos, messages);
  };
  QUORATE_TRY(const std::optional<AbortReason> reason,
              arithmetic_.result_of(proposal, {"evidence", call.messages, {encoded_hellos.bytes()}},
                                    validate));
  if (!reason) return std::string(name(row.state));
  if (reason == AbortReason::complaint) {
    QUORATE_REACHED("ceremonies: complaint judged");
  } else if (call.messages.size() == 2) {
    QUORATE_REACHED("ceremonies: two messages of one member");
  }
  // A node that has confirmed keeps its new share, because the faulty member may still produce a
  // confirm and so complete the signed transcript. In that state, `abort()` refuses.
  if (row.state == CeremonyState::confirmed) {
    QUORATE_CHECK(
        context_.durably([&] { return store_.marks().put({Mark::spoiled, row.id, row.root}); }));
  }
  return context_.abort(std::move(row), *reason);
}

// Aborts unconfirmed ceremonies that have expired, or whose state may have been lost when the
// database was restored. Also deletes expired proposals that awaited the operator.
Status Ceremonies::expire() {
  roots_.poll_keys(context_.now_ms());
  const Result<std::uint64_t> now_s = context_.validation_time_s();
  if (!now_s) return Done{};  // Nothing expires while the clock is behind.
  for (const CeremonyState state : {CeremonyState::hello_sent, CeremonyState::dealt}) {
    QUORATE_TRY(std::vector<CeremonyRow> rows, store_.ceremonies().of_state(state));
    for (CeremonyRow& row : rows) {
      const StoredRoot* own = roots_.find(row.root);
      if (*now_s >= row.not_after) {
        QUORATE_REACHED("ceremonies: expired");
        QUORATE_CHECK(
            context_.durably([&] { return context_.write_abort(row, AbortReason::expired); }));
      } else if (own != nullptr && own->state == StoredRoot::State::rolled_back && !is_replica()) {
        // Only a standalone node aborts. A replica just refuses further steps, because it may be
        // the only one that can't see the share's key.
        QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
        if (proposal.not_before >= roots_.started_s()) continue;
        QUORATE_CHECK(
            context_.durably([&] { return context_.write_abort(row, AbortReason::state_lost); }));
      }
    }
  }
  QUORATE_TRY(const std::vector<store::WaitingRow> waiting, store_.consents().waiting());
  for (const store::WaitingRow& row : waiting) {
    if (*now_s < row.not_after) continue;
    QUORATE_CHECK(context_.durably([&] { return store_.consents().forget_waiting(row.id); }));
  }
  return Done{};
}

}  // namespace quorate::node
