#include "node/core/ceremony_asks.h"

namespace quorate::node {

using ed25519::Point;

Answered<CeremonyAnswer> CeremonyAsks::answer(const Point& client, const CeremonyAsk& ask,
                                              const Now& now, std::optional<BackgroundJob>* job) {
  const bool may_lead =
      clients_.is_self(client) || clients_.has_role(client, config::ClientRole::operator_);
  const bool fetches = std::holds_alternative<ceremony::ask::Fetch>(ask);
  const bool activates = std::holds_alternative<ceremony::ask::Activate>(ask);
  constexpr std::size_t max_refused = limits::refused_certificates_a_minute;
  if (!may_lead) {
    if (!fetches && !activates) {
      return refuse(
          Code::administrators_missing,
          "this node takes the steps of a ceremony only from clients with the role \"operator\"");
    }
    if (fetches ? !fetches_.count(client.bytes(), limits::fetches_a_minute, ticks(now))
                : refused_certificates_.is_full(client.bytes(), max_refused, ticks(now)))
      return limits::too_often("carries certificates");
  }

  Answered<CeremonyAnswer> response = ceremonies_.answer(ask, now.wall_ms, job);
  const Status loaded = roots_.load(now);
  const bool is_postponed = job != nullptr && job->has_value();
  if (!response && activates && !is_postponed)
    (void)refused_certificates_.count(client.bytes(), max_refused, ticks(now));
  if (response) QUORATE_CHECK(loaded);
  return response;
}

Answered<Given> CeremonyAsks::answer(const Point& client, const Give& ask, const Now& now) {
  QUORATE_CHECK(roots_.check_read());
  if (handovers_.is_costly(ask) &&
      !notes_.count(client.bytes(), limits::notes_a_minute, ticks(now)))
    return limits::too_often("carries hand-overs");
  QUORATE_TRY(Given response, handovers_.give(ask, time_s(journal_, now), in_force_.changes()));
  if (changes_in(response.part)) QUORATE_CHECK(clients_.check_may_read_changes(client));
  // The names of signed releases may be confidential until the releases are published.
  if (handover::is_part_of_names(response.part) && !clients_.is_operator_or_auditor(client)) {
    return refuse(
        Code::requester_not_allowed,
        "this node shows released names only to clients with the role \"operator\" or \"auditor\"");
  }
  return response;
}

Answered<Lacking> CeremonyAsks::answer(const Point& client, const Take& ask, const Now& now) {
  QUORATE_CHECK(roots_.check_read());
  if (!ask.notes.empty() && !notes_.count(client.bytes(), limits::notes_a_minute, ticks(now)))
    return limits::too_often("carries hand-overs");
  const auto take_part = [&](const handover::Published& part) -> Status {
    const auto accepted = publishing_.take(client, {part.type, part.payload, part.signatures}, now);
    // Tolerate `not_yet`. The giving node may have accepted a future-dated chain under a wrong
    // clock, which is no reason to reject its hand-over note.
    if (accepted || accepted.error().code != Code::not_yet) QUORATE_CHECK(accepted);
    return Done{};
  };
  const HandOvers::Changes shared{in_force_.changes(),
                                  [&](ByteView pack) { return in_force_.take_changes(pack, now); }};
  Answered<Lacking> lacking =
      handovers_.take(client, ask, time_s(journal_, now), take_part, shared);
  const Status loaded = roots_.load(now);
  if (lacking) QUORATE_CHECK(loaded);
  return lacking;
}

}  // namespace quorate::node
