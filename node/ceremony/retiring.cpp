// Turning a root off, for a drill or for good, and taking that back.

#include <algorithm>

#include "crypto/base/probe.h"
#include "node/ceremony/ceremonies.h"

namespace quorate::node {

using ceremony::Retirement;

CeremonyReply Ceremonies::on(const ceremony::ask::Retire& ask) {
  QUORATE_TRY(const Retirement word, ceremony::decode_retirement(ask.retirement));
  QUORATE_TRY(const std::optional<std::string> root, store_.roots().name_of(word.root_id));
  if (!root) return refuse(Code::unknown_root, "this node has no share of that root");
  const HeldRoot& own = roots_.all().at(*root);
  QUORATE_TRY(const auto taken, store_.retirements().of_root(word.root_id));
  const auto is_taken = [&](Retirement::What what) {
    const Bytes body = encode(Retirement{what, word.root_id, word.from, word.until});
    return std::ranges::any_of(taken, [&](const auto& row) { return row.body == body; });
  };
  if (is_taken(Retirement::What::take_back)) return std::string("taken_back");
  const bool came_by_handover = std::ranges::any_of(taken, [&](const auto& row) {
    return row.body == ask.retirement && row.ends == ceremony::ends_with_operators_word;
  });
  if (is_taken(word.what) && !came_by_handover) return std::string("taken");
  if (own.state == HeldRoot::State::retired) QUORATE_CHECK(own.check_share());

  const ceremony::Id id = ceremony::id(word);
  const bool takes_back = word.what == Retirement::What::take_back;
  store::RetirementRow row{word.root_id, ask.retirement, word.until};
  Consents consents;
  if (takes_back) {
    const Result<store::Consent> consent = consent_.own_operator(id, ask.operator_word);
    if (!consent && consent.error().code == Code::io) return refuse(consent.error());
    if (!consent)
      return refuse(Code::operator_missing, "only this node's own operator takes it back here");
    consents.push_back(*consent);
  } else {
    QUORATE_TRY(const std::uint64_t now_s, context_.judging_time_s());
    if (now_s >= word.until) return refuse(Code::outside_window, "its time is over");
    if (word.what == Retirement::What::retire && config_.follow == word.root_id)
      return refuse(Code::limits,
                    "this node follows that root, and nobody could be dismissed without it");
    QUORATE_TRY(consents, consent_.administrators(ceremony::retire_namespace, ask.retirement,
                                                  ask.administrators));
    const std::uint64_t not_after = std::min(word.until, now_s + ceremony::longest_window_s);
    QUORATE_CHECK(add_operator({id, std::string(name(word.what)), *root, ask.retirement, not_after},
                               ask.operator_word, consents));
    if (word.what == Retirement::What::retire)
      row.ends = std::max(row.ends, now_s + config_.retire_wait_s);
  }

  roots_.mark_stale(*root);
  const auto writes = [&]() -> Status {
    QUORATE_CHECK(store_.retirements().put(row));
    QUORATE_CHECK(context_.write_event(id, record::CeremonyEvent::opened, own.record.members.epoch,
                                       row.body));
    for (const Retirement::What what : {Retirement::What::retire, Retirement::What::drill}) {
      if (!takes_back || is_taken(what)) continue;
      QUORATE_CHECK(store_.consents().forget_waiting(
          ceremony::id(Retirement{what, word.root_id, word.from, word.until})));
    }
    return context_.write_consents(id, own.record.members.epoch, consents);
  };
  QUORATE_CHECK(context_.durably(writes));
  return std::string(takes_back ? "taken_back" : "taken");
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

// The record stays: nothing of that name or key is opened or activated here again, for a certificate
// that somebody withheld would bring it back.
Status Ceremonies::retire(const HeldRoot& root, const ceremony::TakenRetirement& taken) {
  QUORATE_REACHED("ceremonies: retired");
  const ceremony::EpochRecord& record = root.record;
  const Bytes body = encode(taken.retirement);
  return context_.durably([&]() -> Status {
    QUORATE_CHECK(context_.write_event(id(taken.retirement), record::CeremonyEvent::retired,
                                       record.members.epoch, body));
    QUORATE_CHECK(store_.retirements().put({record.root_id(), body, taken.ends, true}));
    QUORATE_CHECK(store_.roots().put(
        {record.root, record.root_id(), root.life.ceremony, encode(record), std::nullopt}));
    return context_.write_end_of_older(record.root, nullptr);
  });
}

}  // namespace quorate::node
