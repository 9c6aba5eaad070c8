#include "node/acme/looks.h"

#include <algorithm>
#include <utility>

#include "crypto/base/invariant.h"

namespace quorate::node {

namespace {

constexpr std::uint64_t connections_window_ms = 60'000;
constexpr std::size_t addresses_remembered = 8192;

}  // namespace

Looks::Looks(const ed25519::SigningKey& identity)
    : identity_(identity), connections_(connections_window_ms, addresses_remembered) {}

Status Looks::begin(Wanted wanted, const validation::Settings& settings, const Time& time,
                    const LookLimits& limits) {
  if (running_.size() >= limits.under_way) return fail(Code::busy, "too many looks are under way");
  const auto of_client = std::ranges::count_if(
      running_, [&](const auto& one) { return one.second.client == wanted.client; });
  if (static_cast<std::size_t>(of_client) >= limits.of_a_client)
    return fail(Code::busy, "too many looks of this client are under way");
  const std::uint64_t key = ++last_number_;
  const acme::Method method = wanted.task.method;
  running_.emplace(
      key, Running{wanted.tag, wanted.client, wanted.order, wanted.place, method,
                   time.monotonic_ms + validation::look_limit_ms, limits.connections_a_minute,
                   validation::Look(settings, std::move(wanted.task))});
  take_step(key, running_.at(key).look.start(time.monotonic_ms), time);
  return Done{};
}

void Looks::probed(std::uint64_t ticket, const Result<Bytes>& answer, const Time& time) {
  const auto found = open_.find(ticket);
  if (found == open_.end()) return;
  const Open open = found->second;
  open_.erase(found);
  Running& running = running_.at(open.look);
  std::erase(running.tickets, ticket);
  if (time.monotonic_ms >= running.deadline_ms ||
      (!answer && answer.error().code == Code::expired)) {
    take_step(open.look, running.look.expired(), time);
  } else if (answer) {
    take_step(open.look, running.look.answered(open.id, *answer, time.monotonic_ms), time);
  } else {
    take_step(open.look, running.look.unanswered(open.id), time);
  }
}

LookActions Looks::take_actions() { return std::exchange(actions_, {}); }

void Looks::take_step(std::uint64_t key, validation::Step step, const Time& time) {
  if (step.outcome) return end(key, *step.outcome, time);
  Running& running = running_.at(key);
  for (validation::Request& request : step.probes) {
    const probe::Endpoint* const to = probe::destination(request.probe);
    if (to != nullptr &&
        !connections_.count(to->address, running.connections_a_minute, time.monotonic_ms)) {
      const std::string address = probe::address_text(to->address);
      return end(key, fail(Code::busy, "this node has connected to " + address + " too often"),
                 time);
    }
    const std::uint64_t ticket = ++last_number_;
    open_.emplace(ticket, Open{key, request.id});
    running.tickets.push_back(ticket);
    actions_.probes.push_back(
        {ticket, std::move(request.probe),
         static_cast<std::uint32_t>(running.deadline_ms - time.monotonic_ms)});
  }
  QUORATE_INVARIANT(!running.tickets.empty());  // or nothing would ever end this look
}

void Looks::end(std::uint64_t key, const Result<validation::Saw>& outcome, const Time& time) {
  const Running& running = running_.at(key);
  for (const std::uint64_t ticket : running.tickets) {
    open_.erase(ticket);
    actions_.dropped.push_back(ticket);
  }
  if (outcome) {
    const acme::Seen seen{running.method, time.unix_s, outcome->address};
    actions_.ended.push_back({running.tag, running.method,
                              acme::sign_sighting(identity_, running.order, running.place, seen)});
  } else {
    actions_.ended.push_back({running.tag, running.method, refuse(outcome.error())});
  }
  running_.erase(key);
}

}  // namespace quorate::node
