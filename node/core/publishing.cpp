#include "node/core/publishing.h"

#include "proto/statement/access_payload.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::node {

using ed25519::Point;

Result<trust::Taken> Publishing::take(const Point& client, const Publish& ask, const Now& now) {
  if (ask.type == openpgp::certificate_type) return certificates_.take_openpgp(ask);
  // By a clock that is behind, an older certificate or chain would push aside the one that is held.
  QUORATE_CHECK(journal_.judging_time_ms(now.wall_ms));
  if (ask.type == x509::certificate_type)
    return certificates_.take_x509(ask, time_s(journal_, now));
  if (ask.type == x509::chain_type) return certificates_.take_chain(ask, time_s(journal_, now));
  return held_trust_.take({ask.type, ask.payload, ask.signatures}, client.bytes());
}

Answered<Published> Publishing::answer(const Point& client, const Publish& ask, const Now& now) {
  const ByteArray<32>& who = client.bytes();
  if (refused_publishes_.is_full(who, limits::refused_publishes_a_minute, ticks(now)) ||
      idle_publishes_.is_full(who, limits::idle_publishes_a_minute, ticks(now)))
    return limits::too_often("publishes");
  QUORATE_TRY(store::Transaction transaction, store_.begin());
  const Result<trust::Taken> taken = take(client, ask, now);
  // A new node is offered the bundle with each root that it gets, until it has the bundle's.
  const bool is_early =
      !taken && ask.type == statement::bundle_type && taken.error().code == Code::unknown_root;
  // A root has signed these lists, and an honest client can't know that this node won't take them.
  if (!taken && !is_early && taken.error().code != Code::batch_missing &&
      taken.error().code != Code::list_full) {
    (void)refused_publishes_.count(who, limits::refused_publishes_a_minute, ticks(now));
  } else if (!taken || !taken->is_new) {
    (void)idle_publishes_.count(who, limits::idle_publishes_a_minute, ticks(now));
  }
  QUORATE_CHECK(taken);
  QUORATE_CHECK(transaction.commit());
  if (!taken->alarm.empty()) alarms_.push_back(taken->alarm);
  return Published{taken->number};
}

Result<Holding> Publishing::answer(const WantedHolding& ask) {
  if (ask.type == openpgp::certificate_type || ask.type == x509::certificate_type ||
      ask.type == x509::chain_type)
    return certificates_.held(ask);
  QUORATE_TRY(auto held, held_trust_.held({ask.type, ask.root, ask.number, ask.place}));
  Holding answer{held.newest, static_cast<std::uint32_t>(held.count), {}};
  if (auto& envelope = held.envelope) {
    answer.envelope = Publish{std::move(envelope->type), std::move(envelope->payload),
                              std::move(envelope->signatures)};
  }
  return answer;
}

// The members of its roots come first. Administrators have signed each proposal that names others.
Result<std::vector<Point>> Publishing::partners(std::uint64_t now_s) {
  QUORATE_CHECK(roots_.check_read());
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
  for (const auto& [id, root] : roots_.all()) add_side(root.record.members);
  using enum store::CeremonyState;
  for (const store::CeremonyState state : {confirmed, dealt, hello_sent}) {
    QUORATE_TRY(const auto rows, store_.ceremonies().of_state(state));
    for (const store::CeremonyRow& row : rows) add_proposal(row.proposal);
  }
  QUORATE_TRY(const auto waiting, store_.consents().waiting());
  for (const store::WaitingRow& row : waiting) {
    if (!row.is_rejected && now_s < row.not_after) add_proposal(row.body);
  }
  return all;
}

Answered<KnownCards> Publishing::answer(const Point& client, const CardsAsk& ask, const Now& now) {
  if (ask.cards.empty()) return KnownCards{cards_.all()};
  if (!brought_cards_.count(client.bytes(), limits::cards_a_minute, ticks(now), ask.cards.size()))
    return limits::too_often("brings cards");
  QUORATE_TRY(const std::vector<Point> wanted, partners(time_s(journal_, now)));
  QUORATE_CHECK(cards_.take(ask.cards, wanted, config_.quorum, time_s(journal_, now)));
  return KnownCards{cards_.all()};
}

}  // namespace quorate::node
