#include "sim/cli/run/doorstep.h"

#include "sim/scenarios/oracle/decision.h"

namespace quorate::sim {
namespace {

constexpr int busy_moments = 4;
constexpr int callers_at_once = 4;

}  // namespace

Doorstep::Doorstep(World& world, Promises& promises)
    : world_(world),
      promises_(promises),
      gateway_(world.seed, begin_of_time_s),
      second_(gateway_.described()),
      callers_(world.seed, gateway_.described()) {}

void Doorstep::plan(Time base, Time length) {
  Stream times(world_.seed, "gateway/times");
  for (int moment = 0; moment < busy_moments; ++moment) {
    world_.queue.at(base + times.below(1U << 20) * (length >> 20), [this] {
      for (int caller = 0; caller < callers_at_once; ++caller) let_one_call();
    });
  }
}

void Doorstep::let_one_call() {
  const Time now = world_.queue.now();
  const std::uint64_t now_s = world_.true_ms() / 1000;
  const Call call = callers_.next(now_s);
  const attestation::Decision decision = gateway_.decide(call.envelope, now_s);
  world_.trace.say(now, "gateway", [&] {
    const std::string trick = "; trick: " + std::string(call.trick);
    return decision.is_allowed() ? "lets somebody in" + trick
                                 : "turns somebody away, " + decision.why + trick;
  });
  second_.now_s = now_s;
  if (const auto wrong = find_wrong_decision(second_, call, decision)) {
    promises_.violate("P12", now, "gateway " + *wrong);
  }
}

}  // namespace quorate::sim
