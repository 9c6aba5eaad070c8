// Turns a root off, either temporarily (a drill) or permanently (a retirement).
//
// Both need the signatures of the administrators and of this node's operator. A retirement destroys
// the share no sooner than `retire_wait_s` after the node accepts it. Until then, the operator
// alone can cancel it with a take-back. A take-back is final: replaying the cancelled retirement or
// drill has no effect.

#include <algorithm>

#include "crypto/base/probe.h"
#include "node/ceremony/ceremonies.h"
#include "proto/wire/states.h"

namespace quorate::node {

using ceremony::Retirement;

CeremonyReply Ceremonies::on(const ceremony::call::Retire& call) {
  QUORATE_TRY(const Retirement retirement, ceremony::decode_retirement(call.retirement));
  QUORATE_TRY(const std::optional<std::string> root, store_.roots().name_of(retirement.root_id));
  if (!root) return refuse(Code::unknown_root, "this node has no share of that root");
  const StoredRoot& own = roots_.all().at(*root);
  QUORATE_TRY(const auto stored, store_.retirements().of_root(retirement.root_id));
  const auto is_stored = [&](Retirement::What action) {
    const Bytes body =
        encode(Retirement{action, retirement.root_id, retirement.from, retirement.until});
    return std::ranges::any_of(stored, [&](const auto& row) { return row.body == body; });
  };
  if (is_stored(Retirement::What::take_back))
    return std::string(name(wire::CeremonyState::taken_back));
  const bool came_by_handover = std::ranges::any_of(stored, [&](const auto& row) {
    return row.body == call.retirement && row.ends == ceremony::ends_on_confirmation;
  });
  if (is_stored(retirement.what) && !came_by_handover)
    return std::string(name(wire::CeremonyState::taken));
  if (own.state == StoredRoot::State::retired) QUORATE_CHECK(own.check_share());

  const ceremony::Id id = ceremony::id(retirement);
  const bool takes_back = retirement.what == Retirement::What::take_back;
  store::RetirementRow row{retirement.root_id, call.retirement, retirement.until};
  Consents consents;
  if (takes_back) {
    const Result<store::Consent> consent = consent_.own_operator(id, call.operator_confirmation);
    if (!consent && consent.error().code == Code::io) return refuse(consent.error());
    if (!consent)
      return refuse(Code::operator_missing,
                    "only this node's own operator can cancel a drill or retirement here");
    consents.push_back(*consent);
  } else {
    QUORATE_TRY(const std::uint64_t now_s, context_.validation_time_s());
    if (now_s >= retirement.until)
      return refuse(
          Code::outside_window,
          "the end time of this drill or retirement has already passed by this node's clock");
    if (retirement.what == Retirement::What::retire && config_.follow == retirement.root_id)
      return refuse(
          Code::limits,
          "this node follows that root for changes of people and policy, so it can't be retired; "
          "stop the node, run `quorate-node follow DIR --off`, then follow the new root");
    QUORATE_TRY(consents, consent_.administrators(ceremony::retire_namespace, call.retirement,
                                                  call.administrators));
    const std::uint64_t not_after = std::min(retirement.until, now_s + ceremony::max_window_s);
    QUORATE_CHECK(
        add_operator({id, std::string(name(retirement.what)), *root, call.retirement, not_after},
                     call.operator_confirmation, consents));
    if (retirement.what == Retirement::What::retire)
      row.ends = std::max(row.ends, now_s + config_.retire_wait_s);
  }

  roots_.mark_stale(*root);
  const auto writes = [&]() -> Status {
    QUORATE_CHECK(store_.retirements().put(row));
    QUORATE_CHECK(context_.write_event(id, ledger::CeremonyEvent::opened, own.record.members.epoch,
                                       row.body));
    for (const Retirement::What action : {Retirement::What::retire, Retirement::What::drill}) {
      if (!takes_back || is_stored(action)) continue;
      QUORATE_CHECK(store_.consents().forget_waiting(
          ceremony::id(Retirement{action, retirement.root_id, retirement.from, retirement.until})));
    }
    return context_.write_consents(id, own.record.members.epoch, consents);
  };
  QUORATE_CHECK(context_.durably(writes));
  return std::string(
      name(takes_back ? wire::CeremonyState::taken_back : wire::CeremonyState::taken));
}

void Ceremonies::watch_clock(std::uint64_t wall_ms, std::int64_t monotonic_ms) {
  constexpr std::int64_t jump_ms = 300'000;
  constexpr std::uint64_t steady_after_s = 3600;
  const std::int64_t offset_ms = static_cast<std::int64_t>(wall_ms) - monotonic_ms;
  if (!clock_offset_ms_ || offset_ms - *clock_offset_ms_ > jump_ms) clock_set_at_ms_ = monotonic_ms;
  clock_offset_ms_ = offset_ms;
  watched_ms_ = wall_ms;
  is_clock_steady_ = (monotonic_ms - clock_set_at_ms_) / 1000 >=
                     static_cast<std::int64_t>(std::min(steady_after_s, config_.retire_wait_s));
}

// Carries out a retirement by giving up all of the root's shares. The root's row is kept, so that
// no ceremony for its name or key is opened or activated here again. Otherwise a withheld signed
// transcript could revive the root.
Status Ceremonies::retire(const StoredRoot& root, const ceremony::TakenRetirement& accepted) {
  QUORATE_REACHED("ceremonies: retired");
  const ceremony::EpochRecord& record = root.record;
  const Bytes body = encode(accepted.retirement);
  return context_.durably([&]() -> Status {
    QUORATE_CHECK(context_.write_event(id(accepted.retirement), ledger::CeremonyEvent::retired,
                                       record.members.epoch, body));
    QUORATE_CHECK(store_.retirements().put({record.root_id(), body, accepted.ends, true}));
    QUORATE_CHECK(store_.roots().put(
        {record.root, record.root_id(), root.lifecycle.ceremony, encode(record), std::nullopt}));
    return context_.write_end_of_older(record.root, nullptr);
  });
}

}  // namespace quorate::node
