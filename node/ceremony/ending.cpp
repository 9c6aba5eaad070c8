// How ceremonies end without a certificate: by a person, by evidence, by their time.

#include "crypto/base/probe.h"
#include "node/ceremony/admission.h"
#include "node/ceremony/ceremonies.h"
#include "proto/ceremony/ceremony_blame.h"
#include "proto/encoding/writer.h"

namespace quorate::node {

using ceremony::AbortReason;
using store::CeremonyState;
using store::Mark;

Ceremonies::Reply Ceremonies::on(const ceremony::ask::Reject& ask) {
  QUORATE_TRY(std::optional<store::WaitingRow> waiting, store_.consents().waiting(ask.ceremony));
  if (waiting) {
    QUORATE_CHECK(consent_.rejection(ask.ceremony, ask.signature));
    waiting->is_rejected = true;
    if (const auto word = ceremony::decode_retirement(waiting->body))
      waiting->not_after = word->until;
    QUORATE_CHECK(durably([&] { return store_.consents().put(*waiting); }));
    return std::string("rejected");
  }
  QUORATE_TRY(Row row, find(ask.ceremony));
  QUORATE_CHECK(consent_.rejection(ask.ceremony, ask.signature));
  return abort(std::move(row), AbortReason::by_operator);
}

Ceremonies::Reply Ceremonies::on(const ceremony::ask::Evidence& ask) {
  QUORATE_TRY(Row row, find(ask.ceremony));
  QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
  layout::Writer heard;
  for (const Signed& hello : row.hellos) heard.blob(hello.body).raw(hello.signature);
  const auto judge = [proposal, hellos = row.hellos, messages = ask.messages] {
    return ceremony::judge_evidence(proposal, hellos, messages);
  };
  QUORATE_TRY(const std::optional<AbortReason> reason,
              arithmetic_.result_of(proposal, {"evidence", ask.messages, {heard.bytes()}}, judge));
  if (!reason) return std::string(name(row.state));
  if (reason == AbortReason::complaint) {
    QUORATE_REACHED("ceremonies: complaint judged");
  } else if (ask.messages.size() == 2) {
    QUORATE_REACHED("ceremonies: two messages of one member");
  }
  // The share stays: whoever is at fault may yet bring out a confirm, and with it the certificate.
  if (row.state == CeremonyState::confirmed) {
    QUORATE_CHECK(durably([&] { return store_.marks().put({Mark::spoiled, row.id, row.root}); }));
  }
  return abort(std::move(row), *reason);
}

Unexpected<Refusal> Ceremonies::ended(const Row& row) const {
  Refusal over{{Code::ceremony_ended, "this ceremony ended here (" + std::string(name(row.state)) +
                                          "); a new one needs a new proposal"}};
  if (row.answer && ceremony::decode_abort(row.answer->body)) over.evidence = {*row.answer};
  return Unexpected(std::move(over));
}

Ceremonies::Reply Ceremonies::abort(Row row, AbortReason reason) {
  if (row.state == CeremonyState::confirmed || row.state == CeremonyState::active) {
    return refuse(Code::ceremony_ended,
                  "this node has confirmed: nothing but its certificate leads out of that");
  }
  if (row.state != CeremonyState::aborted)
    QUORATE_CHECK(durably([&] { return write_abort(row, reason); }));
  return *row.answer;
}

Status Ceremonies::write_abort(Row& row, AbortReason reason) {
  QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
  const ceremony::Member* self =
      (row.hello ? proposal.target : proposal.base).find(identity_.public_key());
  if (self == nullptr) return fail(Code::io, "a stored ceremony is not this node's");
  row.answer =
      sign(ceremony::abort_label, ceremony::encode(ceremony::Abort{row.id, self->index, reason}));
  row.deals.clear();
  return write_ended(row, proposal);
}

Status Ceremonies::write_ended(Row& row, const Proposal& proposal) {
  row.receive_keys.clear();
  row.state = CeremonyState::aborted;
  QUORATE_CHECK(store_.ceremonies().put(row));
  if (row.hello) {
    QUORATE_CHECK(store_.marks().put({Mark::receive_key_to_destroy, row.id, row.root}));
    // A share may have been sealed, and a crash have come before the confirm. But to an old copy of the
    // database the living share looks just so, and the right copy may still be found.
    const Mark share =
        unverified_.contains(row.root) ? Mark::share_key_unknown : Mark::share_key_to_destroy;
    QUORATE_CHECK(store_.marks().put({share, row.id, row.root, proposal.target.epoch}));
  }
  return write_event(row.id, record::CeremonyEvent::abort, 0, row.answer->body);
}

Status Ceremonies::expire() {
  for (const std::string& root : std::set(unverified_)) look_for_share_key(roots_.at(root));
  const Result<std::uint64_t> now_s = judging_time_s();
  if (!now_s) return Done{};  // a clock that is behind ends nothing
  for (const CeremonyState state : {CeremonyState::hello_sent, CeremonyState::dealt}) {
    QUORATE_TRY(std::vector<Row> rows, store_.ceremonies().of_state(state));
    for (Row& row : rows) {
      const HeldRoot* own = held(row.root);
      if (*now_s >= row.not_after) {
        QUORATE_REACHED("ceremonies: expired");
        QUORATE_CHECK(durably([&] { return write_abort(row, AbortReason::expired); }));
      } else if (own != nullptr && own->state == HeldRoot::State::rolled_back && !is_replica()) {
        // A replica only refuses the steps: it may be the only one that does not see the key.
        QUORATE_TRY(const Proposal proposal, stored_proposal(row.proposal));
        if (proposal.not_before >= started_s_) continue;
        QUORATE_CHECK(durably([&] { return write_abort(row, AbortReason::state_lost); }));
      }
    }
  }
  QUORATE_TRY(const std::vector<store::WaitingRow> waiting, store_.consents().waiting());
  for (const store::WaitingRow& row : waiting) {
    if (*now_s < row.not_after) continue;
    QUORATE_CHECK(durably([&] { return store_.consents().forget_waiting(row.id); }));
  }
  return Done{};
}

}  // namespace quorate::node
