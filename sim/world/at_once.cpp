#include "sim/world/at_once.h"

#include <algorithm>
#include <deque>
#include <utility>

namespace quorate::sim {
namespace {

constexpr std::uint64_t patience_ms = 10'000;

}  // namespace

Expected<Bytes, coordinator::Report> sign_at_once(coordinator::Task task, const Signers& signers) {
  coordinator::Latencies latencies;
  auto core = coordinator::Coordinator::make(std::move(task), latencies).value();
  std::deque<coordinator::Event> events{coordinator::Start{}};
  std::optional<std::uint64_t> wake_ms;
  for (std::uint64_t time_ms = 0;; events.pop_front()) {
    if (events.empty()) {
      time_ms = std::max(time_ms, std::exchange(wake_ms, {}).value_or(patience_ms));
      events.push_back(time_ms < patience_ms ? coordinator::Event(coordinator::Tick{})
                                             : coordinator::Deadline{});
    }
    for (const coordinator::Action& action : core.handle(time_ms, events.front())) {
      if (const auto* commit = std::get_if<coordinator::AskCommitments>(&action))
        events.push_back(signers.commit(*commit));
      if (const auto* sign = std::get_if<coordinator::AskToSign>(&action))
        events.push_back(signers.sign(*sign));
      if (const auto* wake = std::get_if<coordinator::WakeAt>(&action)) wake_ms = wake->time_ms;
      if (const auto* done = std::get_if<coordinator::Finished>(&action)) return done->signature;
      if (const auto* failed = std::get_if<coordinator::Failed>(&action))
        return Unexpected(failed->report);
    }
  }
}

Result<ceremony::EpochRecord> lead_at_once(
    ceremony_leader::Plan plan,
    const std::function<ceremony_leader::Event(const ceremony_leader::Send&)>& carry) {
  namespace leader = ceremony_leader;
  QUORATE_TRY(leader::Leader core, leader::Leader::make(std::move(plan)));
  std::deque<leader::Event> events{leader::Start{leader::Begin::anew}};
  std::optional<std::uint64_t> wake_ms;
  for (std::uint64_t time_ms = 0;; events.pop_front()) {
    if (events.empty()) {
      time_ms = std::max(time_ms, std::exchange(wake_ms, {}).value_or(patience_ms));
      events.push_back(time_ms < patience_ms ? leader::Event(leader::Tick{}) : leader::Deadline{});
    }
    for (const leader::Action& action : core.handle(time_ms, events.front())) {
      if (const auto* wake = std::get_if<leader::WakeAt>(&action)) wake_ms = wake->time_ms;
      if (const auto* send = std::get_if<leader::Send>(&action)) events.push_back(carry(*send));
      if (const auto* finished = std::get_if<leader::Finished>(&action)) return finished->record;
      if (const auto* failed = std::get_if<leader::Failed>(&action))
        return Unexpected(failed->report.error);
    }
  }
}

}  // namespace quorate::sim
