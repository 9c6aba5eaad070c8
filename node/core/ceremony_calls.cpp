#include "node/core/ceremony_calls.h"

namespace quorate::node {

using ed25519::Point;

Answered<CeremonyAnswer> CeremonyCalls::answer(const Point& client, const CeremonyCall& call,
                                               const Now& now,
                                               std::optional<containers::BackgroundJob>* job) {
  const bool may_lead =
      clients_.is_self(client) || clients_.has_role(client, config::ClientRole::operator_);
  const bool fetches = std::holds_alternative<ceremony::call::Fetch>(call);
  const bool activates = std::holds_alternative<ceremony::call::Activate>(call);
  constexpr std::size_t max_refused = limits::refused_certificates_per_minute;
  if (!may_lead) {
    if (!fetches && !activates) {
      return refuse(
          Code::administrators_missing,
          "this node accepts ceremony steps only from clients with the role \"operator\"");
    }
    if (fetches ? !fetches_.count(client.bytes(), limits::fetches_per_minute, ticks(now))
                : refused_transcripts_.is_full(client.bytes(), max_refused, ticks(now)))
      return limits::too_often("sends ceremony transcripts");
  }

  Answered<CeremonyAnswer> response = ceremonies_.answer(call, now.wall_ms, job);
  const Status loaded = roots_.load(now);
  const bool is_postponed = job != nullptr && job->has_value();
  if (!response && activates && !is_postponed)
    (void)refused_transcripts_.count(client.bytes(), max_refused, ticks(now));
  if (response) QUORATE_CHECK(loaded);
  return response;
}

Answered<Given> CeremonyCalls::answer(const Point& client, const Give& call, const Now& now) {
  QUORATE_CHECK(roots_.check_read());
  if (handovers_.is_costly(call) &&
      !notes_.count(client.bytes(), limits::notes_per_minute, ticks(now)))
    return limits::too_often("sends hand-overs");
  QUORATE_TRY(Given response, handovers_.give(call, time_s(journal_, now), in_force_.changes()));
  if (changes_in(response.part)) QUORATE_CHECK(clients_.check_may_read_changes(client));
  // The names of signed releases may be confidential until the releases are published.
  if (ceremony::is_part_of_names(response.part) && !clients_.is_operator_or_auditor(client)) {
    return refuse(
        Code::requester_not_allowed,
        "this node shows released names only to clients with the role \"operator\" or \"auditor\"");
  }
  return response;
}

Answered<MissingParts> CeremonyCalls::answer(const Point& client, const Take& call,
                                             const Now& now) {
  QUORATE_CHECK(roots_.check_read());
  if (!call.notes.empty() && !notes_.count(client.bytes(), limits::notes_per_minute, ticks(now)))
    return limits::too_often("sends hand-overs");
  const auto take_part = [&](const ceremony::Published& part) -> Status {
    const auto accepted = publishing_.take(client, {part.type, part.payload, part.signatures}, now);
    // Tolerate `not_yet`. The giving node may have accepted a future-dated chain under a wrong
    // clock, which is no reason to reject its hand-over note.
    if (accepted || accepted.error().code != Code::not_yet) QUORATE_CHECK(accepted);
    return Done{};
  };
  const HandOvers::Changes shared{in_force_.changes(),
                                  [&](ByteView pack) { return in_force_.take_changes(pack, now); }};
  Answered<MissingParts> lacking =
      handovers_.take(client, call, time_s(journal_, now), take_part, shared);
  const Status loaded = roots_.load(now);
  if (lacking) QUORATE_CHECK(loaded);
  return lacking;
}

}  // namespace quorate::node
