// Whose cards this node passes on.

#include "node/core/core.h"
#include "node/core/limits.h"

namespace quorate::node {

using ed25519::Point;

// The members of its roots come first. Administrators have signed each proposal that names others.
Result<std::vector<Point>> Core::partners(std::uint64_t now_s) {
  if (are_roots_old_) return fail(Code::io, "this node can't read its roots");
  std::vector<Point> all;
  const auto add_side = [&](const ceremony::Side& side) {
    for (const ceremony::Member& member : side.members) all.push_back(member.identity);
  };
  const auto add_proposal = [&](ByteView bytes) {
    const Result<ceremony::Proposal> proposal = ceremony::decode_proposal(bytes);
    if (!proposal) return;  // a retirement
    add_side(proposal->base);
    add_side(proposal->target);
  };
  for (const auto& [id, root] : roots_) add_side(root.record.members);
  using enum store::CeremonyState;
  for (const store::CeremonyState state : {confirmed, dealt, hello_sent}) {
    QUORATE_TRY(const auto rows, parts_.store.ceremonies().of_state(state));
    for (const store::CeremonyRow& row : rows) add_proposal(row.proposal);
  }
  QUORATE_TRY(const auto waiting, parts_.store.consents().waiting());
  for (const store::WaitingRow& row : waiting) {
    if (!row.is_rejected && now_s < row.not_after) add_proposal(row.body);
  }
  return all;
}

Answer Core::answer(const Point& client, const CardsAsk& ask, const Now& now) {
  if (ask.cards.empty()) return KnownCards{cards_.all()};
  if (!brought_cards_.count(client.bytes(), limits::cards_a_minute, ticks(now), ask.cards.size()))
    return refused({{Code::busy, "this client brings cards too often"}, limits::minute_wait_s});
  const Result<std::vector<Point>> wanted = partners(time_s(now));
  if (!wanted) return refused(refusal(wanted.error()));
  const Status taken = cards_.take(ask.cards, *wanted, config_.quorum, time_s(now));
  if (!taken) return refused(refusal(taken.error()));
  return KnownCards{cards_.all()};
}

}  // namespace quorate::node
