// Which hand-overs a node waits for, and for which it may give a note. node/ceremony does the rest.

#include <algorithm>

#include "crypto/base/plant.h"
#include "node/ceremony/ceremonies.h"
#include "proto/ceremony/handover.h"

namespace quorate::node {

using store::HandOverRow;

Status Ceremonies::write_handover(const Proposal& proposal, const Record& record) {
  const HeldRoot* own = held(record.root);
  const bool has_handover = handover::is_part_of(proposal);
  const bool had_share = own != nullptr && own->state == HeldRoot::State::active;
  // Of every epoch: the certificate of a reshare from it may come after that of a refresh.
  if (had_share) {
    QUORATE_CHECK(
        store_.marks().put({store::Mark::held_to_the_end, own->record.transcript, record.root}));
  }
  const bool is_member = record.members.find(identity_.public_key()) != nullptr;
  if (!has_handover) {
    if (proposal.kind != ceremony::Kind::reshare || !is_member) return Done{};
    return store_.handovers().end_waiting(record.root_id(), record.members.epoch,
                                          HandOverRow::State::none);
  }
  const bool waits = is_member && !(QUORATE_PLANTED(stayers_do_not_wait) && had_share);
  return store_.handovers().put({record.root_id(), record.transcript, record.members.epoch,
                                 encode(proposal), now_ms_ / 1000,
                                 waits ? HandOverRow::State::waiting : HandOverRow::State::none});
}

Result<bool> Ceremonies::has_skipped_handover(const Proposal& proposal, const Record& claimed) {
  if (!handover::is_part_of(proposal)) return false;
  QUORATE_TRY(const auto rows, store_.handovers().of_root(claimed.root_id()));
  if (std::ranges::count(rows, claimed.transcript, &HandOverRow::transcript) > 0) return false;
  return store_.marks().has(store::Mark::held_to_the_end, proposal.base_transcript);
}

Status Ceremonies::write_skipped_handover(const Proposal& proposal, const Record& record) {
  return store_.handovers().put({record.root_id(), record.transcript, record.members.epoch,
                                 encode(proposal), now_ms_ / 1000, HandOverRow::State::none});
}

Status Ceremonies::finish_handover(const HandOverRow& row, const std::set<Bytes>& retirements,
                                   const std::function<Status()>& writes) {
  QUORATE_TRY(const std::optional<std::string> root, store_.roots().name_of(row.root_id));
  if (!root) return fail(Code::io, "a stored hand-over is of no root");
  QUORATE_TRY(const auto known, store_.retirements().of_root(row.root_id));
  stale_.insert(*root);
  return durably([&]() -> Status {
    QUORATE_CHECK(writes());
    for (const Bytes& body : retirements) {
      if (std::ranges::count(known, body, &store::RetirementRow::body) > 0 ||
          QUORATE_PLANTED(retirement_not_handed_over))
        continue;
      QUORATE_TRY(const ceremony::Retirement word, ceremony::decode_retirement(body));
      const bool is_drill = word.what == ceremony::Retirement::What::drill;
      QUORATE_CHECK(store_.retirements().put(
          {row.root_id, body, is_drill ? word.until : ceremony::ends_with_operators_word}));
    }
    return store_.handovers().end_waiting(row.root_id, row.epoch, HandOverRow::State::done);
  });
}

}  // namespace quorate::node
