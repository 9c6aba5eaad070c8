#include "node/ceremony/context.h"

#include "crypto/base/plant.h"
#include "crypto/base/probe.h"
#include "platform/text/calendar.h"
#include "proto/ceremony/blame.h"
#include "proto/ceremony/format.h"
#include "proto/encoding/sha256.h"

namespace quorate::node {

using ceremony::AbortReason;
using ceremony::EpochRecord;
using ceremony::Kind;
using ceremony::Proposal;
using ledger::CeremonyEvent;
using store::CeremonyState;
using store::Mark;

Result<std::uint64_t> CeremonyContext::validation_time_s() const {
  QUORATE_TRY(const std::uint64_t time_ms, journal_.validation_time_ms(now_ms_));
  return time_ms / 1000;
}

Answered<CeremonyRow> CeremonyContext::find(const ceremony::Id& id) {
  QUORATE_TRY(std::optional<CeremonyRow> row, store_.ceremonies().find(id));
  if (!row) return refuse(Code::ceremony_unknown, "this node knows no ceremony with this id");
  return *std::move(row);
}

Status CeremonyContext::check_window(const Proposal& proposal) const {
  QUORATE_TRY(const std::uint64_t now_s, validation_time_s());
  if (now_s < proposal.not_before || now_s >= proposal.not_after) {
    return fail(Code::outside_window,
                "the proposal is valid from " + std::to_string(proposal.not_before) + " until " +
                    std::to_string(proposal.not_after) + " (unix seconds); here it is " +
                    std::to_string(now_s) + ", which is " +
                    (now_s < proposal.not_before
                         ? text::format_span(proposal.not_before - now_s) + " too early"
                         : text::format_span(now_s - proposal.not_after) + " too late"));
  }
  return Done{};
}

Status CeremonyContext::check_fits(const Proposal& proposal) {
  const StoredRoot* own = roots_.find(proposal.root);
  const bool receives = proposal.target.find(identity_.public_key()) != nullptr;
  const bool leaves = !receives && proposal.kind == Kind::reshare &&
                      proposal.base.find(identity_.public_key()) != nullptr;
  if (!receives && !leaves) {
    return fail(Code::not_a_member, "this node is not among the members of the proposal");
  }
  if (leaves || proposal.kind == Kind::refresh) QUORATE_CHECK(check_has_base(own, proposal));
  if (receives) QUORATE_CHECK(check_may_receive(store_, own, proposal));
  if (receives && proposal.is_rsa() && proposal.kind != Kind::refresh)
    QUORATE_CHECK(custody_.rsa_check_size(proposal.modulus_bits));
  if (own == nullptr) return Done{};
  QUORATE_TRY(const std::uint64_t now_s, validation_time_s());
  QUORATE_CHECK(check_no_rival(store_, proposal, now_s));
  // Until the token shows the share's key, the database may be a restored backup. The node could
  // then sign a second hello for a ceremony that it has forgotten, which would prove it faulty.
  if (own->state == StoredRoot::State::active && roots_.is_unverified(proposal.root)) {
    return fail(Code::custody_unavailable,
                "the key of this node's share is not visible in the token yet; if that lasts, "
                "check that all replicas use the same PKCS#11 token");
  }
  QUORATE_TRY(const bool is_forgotten, store_.marks().has(Mark::forgotten, ceremony::id(proposal)));
  if (is_forgotten || proposal.not_before < own->lifecycle.refuses_before) {
    return fail(Code::rolled_back,
                "this node runs on an old copy of its database, and refuses proposals from before "
                "its start at " +
                    ceremony::format_minute(roots_.started_s()));
  }
  return Done{};
}

Signed CeremonyContext::sign(std::string_view label, Bytes body) const {
  const ed25519::Signature signature = encoding::sign(identity_, label, body);
  return {std::move(body), signature};
}

Unexpected<Refusal> CeremonyContext::ended(const CeremonyRow& row) const {
  Refusal refusal{{Code::ceremony_ended, "this ceremony ended here (" +
                                             std::string(name(row.state)) +
                                             "); a new one needs a new proposal"}};
  if (row.answer && ceremony::decode_abort(row.answer->body)) refusal.evidence = {*row.answer};
  return Unexpected(std::move(refusal));
}

CeremonyReply CeremonyContext::abort(CeremonyRow row, AbortReason reason) {
  if (row.state == CeremonyState::confirmed || row.state == CeremonyState::active) {
    return refuse(
        Code::ceremony_ended,
        "this node has already confirmed the ceremony, so it can't be cancelled here: only its "
        "signed transcript can end it now; check its result with `quorate status`");
  }
  if (row.state != CeremonyState::aborted)
    QUORATE_CHECK(durably([&] { return write_abort(row, reason); }));
  return *row.answer;
}

Status CeremonyContext::durably(const std::function<Status()>& writes) {
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  QUORATE_CHECK(keys_.unmark_destroyed());
  QUORATE_CHECK(writes());
  QUORATE_CHECK(journal_.seal());
  QUORATE_CHECK(transaction.commit());
  keys_.destroy_marked(now_ms_ / 1000);
  return Done{};
}

Status CeremonyContext::write_event(const ceremony::Id& id, ledger::CeremonyEvent event,
                                    std::uint64_t epoch, ByteView body) {
  return journal_.ceremony({id, event, epoch, encoding::sha256({body})}, now_ms_);
}

Status CeremonyContext::write_consents(const ceremony::Id& id, std::uint64_t epoch,
                                       const Consents& consents) {
  QUORATE_CHECK(store_.bar_older_releases());
  QUORATE_CHECK(store_.consents().forget_waiting(id));
  QUORATE_CHECK(store_.consents().put(id, consents));
  if (consents.empty() || consents.back().role != store::Consent::Role::operator_) return Done{};
  return write_event(id, CeremonyEvent::opened, epoch, consents.back().signature);
}

Status CeremonyContext::write_abort(CeremonyRow& row, AbortReason reason) {
  QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
  const ceremony::Member* self =
      (row.hello ? proposal.target : proposal.base).find(identity_.public_key());
  if (self == nullptr)
    return fail(Code::io,
                "the node's database is damaged or belongs to another node: a stored ceremony is "
                "not this node's; if it is the right database, replace the node, and never restore "
                "it from a backup");
  row.answer =
      sign(ceremony::abort_label, ceremony::encode(ceremony::Abort{row.id, self->index, reason}));
  row.deals.clear();
  return write_ended(row, proposal);
}

Status CeremonyContext::write_ended(CeremonyRow& row, const Proposal& proposal) {
  row.receive_keys.clear();
  row.state = CeremonyState::aborted;
  QUORATE_CHECK(store_.ceremonies().put(row));
  if (row.hello) {
    QUORATE_CHECK(store_.marks().put({Mark::receive_key_to_destroy, row.id, row.root}));
    // A share key may exist if the node crashed between sealing and confirming. But in a restored
    // backup, the ceremony that produced the current share looks the same. If the database may be
    // such a backup, the key is kept, because the up-to-date database may still be recovered.
    const Mark share =
        roots_.is_unverified(row.root) ? Mark::share_key_unknown : Mark::share_key_to_destroy;
    QUORATE_CHECK(store_.marks().put({share, row.id, row.root, proposal.target.epoch}));
  }
  return write_event(row.id, ledger::CeremonyEvent::abort, 0, row.answer->body);
}

// Aborts the root's unconfirmed timed refreshes, since proposals that people signed take priority.
Status CeremonyContext::write_end_of_timed(const std::string& root) {
  QUORATE_TRY(std::vector<CeremonyRow> rows, store_.ceremonies().unfinished(root));
  for (CeremonyRow& row : rows) {
    QUORATE_TRY(const bool is_timed, store_.marks().has(Mark::timed, row.id));
    if (!is_timed || row.state == store::CeremonyState::confirmed) continue;
    QUORATE_CHECK(write_abort(row, ceremony::AbortReason::superseded));
  }
  return Done{};
}

Status CeremonyContext::write_share_given_up(CeremonyRow& row) {
  row.candidate.reset();
  QUORATE_CHECK(store_.ceremonies().put(row));
  if (QUORATE_PLANTED(old_share_keys_kept)) return Done{};
  return store_.marks().put({Mark::share_key_to_destroy, row.id, row.root});
}

Status CeremonyContext::write_end_of_older(const std::string& root, const EpochRecord* current) {
  roots_.mark_stale(root);
  if (const StoredRoot* own = roots_.find(root)) {
    QUORATE_TRY(std::optional<CeremonyRow> previous,
                store_.ceremonies().find(own->lifecycle.ceremony));
    if (previous) QUORATE_CHECK(write_share_given_up(*previous));
  }
  // Later epochs survive too, because a node that catches up one epoch at a time may already be
  // receiving a share in a reshare of a later one.
  const auto survives = [&](const EpochRecord& record) {
    return current != nullptr && is_same_root(record, *current) &&
           (record == *current || is_newer(record, *current));
  };
  const auto has_living_base = [&](const Proposal& proposal) {
    return !proposal.makes_key() && survives(base_of(proposal));
  };

  QUORATE_TRY(std::vector<CeremonyRow> rows, store_.ceremonies().unfinished(root));
  for (CeremonyRow& row : rows) {
    if (row.state != CeremonyState::confirmed) {
      QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
      if (has_living_base(proposal)) continue;
      QUORATE_REACHED("ceremonies: superseded");
      QUORATE_CHECK(write_abort(row, ceremony::AbortReason::superseded));
    } else if (row.candidate) {
      QUORATE_TRY(const EpochRecord confirmed, stored_record(row.record));
      if (!survives(confirmed)) QUORATE_CHECK(write_share_given_up(row));
    }
  }

  QUORATE_TRY(const std::vector<store::WaitingRow> waiting, store_.consents().waiting());
  for (const store::WaitingRow& row : waiting) {
    if (row.root != root) continue;
    const Result<Proposal> proposal = stored_proposal(row.body);  // Fails for a retirement.
    if (proposal ? has_living_base(*proposal) : current != nullptr) continue;
    QUORATE_CHECK(store_.consents().forget_waiting(row.id));
  }
  return write_end_of_forgotten(root, current);
}

// A restored backup lacks the shares that were created after it, so only marks refer to their token
// keys. This schedules those keys for destruction once their epochs have ended.
Status CeremonyContext::write_end_of_forgotten(const std::string& root,
                                               const EpochRecord* current) {
  for (const Mark mark : {Mark::forgotten, Mark::share_key_unknown}) {
    QUORATE_TRY(const std::vector<store::MarkRow> marked, store_.marks().of_root(mark, root));
    for (const store::MarkRow& row : marked) {
      if (current != nullptr && row.number >= current->members.epoch) continue;
      QUORATE_CHECK(store_.marks().remove(mark, row.ceremony));
      QUORATE_CHECK(store_.marks().put({Mark::share_key_to_destroy, row.ceremony, root}));
    }
  }
  return Done{};
}

}  // namespace quorate::node
