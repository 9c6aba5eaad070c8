// What clients bring and fetch beside signatures: lists, batches, bundles, certificates, hand-overs.

#include "node/core/core.h"
#include "node/core/limits.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/release.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::node {

using ed25519::Point;

namespace {

Refused too_often(const std::string& what) {
  return Refused{
      Refusal{{Code::busy, "this client " + what + " too often"}, limits::minute_wait_s}};
}

}  // namespace

Result<trust::Taken> Core::take_published(const Point& client, const Publish& ask, const Now& now) {
  if (ask.type == openpgp::certificate_type) return take_certificate(ask);
  // By a clock that is behind, an older certificate or chain would push aside the one that is held.
  QUORATE_CHECK(journal_.judging_time_ms(now.wall_ms));
  if (ask.type == x509::certificate_type) return take_x509_root(ask, time_s(now));
  if (ask.type == x509::chain_type) return take_x509_chain(ask, time_s(now));
  return held_trust_.take({ask.type, ask.payload, ask.signatures}, client.bytes());
}

Answer Core::answer(const Point& client, const Publish& ask, const Now& now) {
  const ByteArray<32>& who = client.bytes();
  if (refused_publishes_.is_full(who, limits::refused_publishes_a_minute, ticks(now)) ||
      idle_publishes_.is_full(who, limits::idle_publishes_a_minute, ticks(now)))
    return too_often("publishes");
  auto transaction = parts_.store.begin();
  if (!transaction) return refused(refusal(transaction.error()));
  const Result<trust::Taken> taken = take_published(client, ask, now);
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
  if (!taken) return refused(refusal(taken.error()));
  if (const Status durable = transaction->commit(); !durable)
    return refused(refusal(durable.error()));
  if (!taken->alarm.empty()) alarms_.push_back(taken->alarm);
  return Published{taken->number};
}

Answer Core::answer(const Point& client, const Held& ask, const Now& /*now*/) {
  if (ask.type == openpgp::certificate_type || ask.type == x509::certificate_type ||
      ask.type == x509::chain_type)
    return or_refused(held_certificate(ask));
  if (ask.type == statement::kept_statement_type) return or_refused(held_statement(client, ask));
  auto held = held_trust_.held({ask.type, ask.root, ask.number, ask.place});
  if (!held) return refused(refusal(held.error()));
  Holding answer{held->newest, static_cast<std::uint32_t>(held->count), {}};
  if (auto& envelope = held->envelope) {
    answer.envelope = Publish{std::move(envelope->type), std::move(envelope->payload),
                              std::move(envelope->signatures)};
  }
  return answer;
}

Answer Core::answer(const Point& client, const Give& ask, const Now& now) {
  if (are_roots_old_) return refused(refusal({Code::io, "this node can't read its roots"}));
  if (handovers_.is_costly(ask) &&
      !notes_.count(client.bytes(), limits::notes_a_minute, ticks(now)))
    return too_often("carries hand-overs");
  Answered<Given> given = handovers_.give(ask, time_s(now));
  if (!given) return refused(std::move(given).error());
  // What was released may be nobody else's business before it is published.
  const config::Client* known = parts_.config.find_client(client);
  const bool may_see_names =
      known != nullptr && (known->roles.contains(config::ClientRole::operator_) ||
                           known->roles.contains(config::ClientRole::auditor));
  if (handover::is_part_of_names(given->part) && !may_see_names) {
    return refused(Refusal{{Code::requester_not_allowed,
                            "this node shows released names only to clients with the role "
                            "\"operator\" or \"auditor\""}});
  }
  return *std::move(given);
}

Answer Core::answer(const Point& client, const Take& ask, const Now& now) {
  if (are_roots_old_) return refused(refusal({Code::io, "this node can't read its roots"}));
  if (!ask.notes.empty() && !notes_.count(client.bytes(), limits::notes_a_minute, ticks(now)))
    return too_often("carries hand-overs");
  Answered<Lacking> lacking =
      handovers_.take(client, ask, time_s(now), [&](const handover::Published& part) -> Status {
        const auto taken = take_published(client, {part.type, part.payload, part.signatures}, now);
        // A chain that a wrong clock let in at the giver is no reason to distrust its note.
        if (taken || taken.error().code != Code::not_yet) QUORATE_CHECK(taken);
        return Done{};
      });
  const Status loaded = load_roots(now);
  if (!lacking) return refused(std::move(lacking).error());
  if (!loaded) return refused(refusal(loaded.error()));
  return *std::move(lacking);
}

}  // namespace quorate::node
