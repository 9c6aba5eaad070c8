#include "sim/cli/run/visits.h"

#include "client/rpc/answer.h"
#include "crypto/base/invariant.h"
#include "node/custody/planted.h"
#include "proto/ledger/checkpoint.h"
#include "sim/scenarios/oracle/decision.h"

namespace quorate::sim {

struct Visits::Carried {
  std::size_t of;
  std::size_t by;
  audit::Cosigning cosigning;
  int proofs = 0;
};

audit::Node Visits::known(std::size_t node) const {
  const NodeHost& host = *nodes_[node];
  return {host.name(), ledger::origin_of("sim", host.name()), host.identity().public_key(),
          host.cosigner()};
}

void Visits::carry_checkpoints(std::size_t indexes) {
  wire::v1::Ask call;
  call.mutable_describe();
  for (std::size_t of = 0; of < nodes_.size(); ++of) {
    const std::size_t by = (of + indexes) % nodes_.size();
    if (by == of) continue;
    client_.call(of, call, [this, of, by](const wire::v1::Answer& answer) {
      if (!answer.has_description()) return;
      show(std::make_shared<Carried>(Carried{
          of, by, audit::Cosigning(known(of), known(by), answer.description().checkpoint())}));
    });
  }
}

void Visits::show(const std::shared_ptr<Carried>& carried) {
  client_.call(carried->by, rpc::cosign_call(carried->cosigning.call()),
               [this, carried](const wire::v1::Answer& answer) {
                 const auto response = rpc::decode_cosigned(answer);
                 if (!response) return;
                 const auto outcome = carried->cosigning.evaluate_answer(*response);
                 if (!outcome) return;
                 if (const auto* finding = std::get_if<audit::Finding>(&*outcome)) {
                   found(*carried, *finding);
                 } else if (const auto* needs = std::get_if<audit::NeedsProof>(&*outcome)) {
                   prove(carried, needs->size);
                 }
               });
}

void Visits::prove(const std::shared_ptr<Carried>& carried, std::uint64_t from) {
  constexpr int max_count = 3;  // others carry, too, and may always be quicker
  if (++carried->proofs > max_count) return;
  client_.call(carried->of, rpc::history_call({from, 1, from}),
               [this, carried](const wire::v1::Answer& answer) {
                 const auto page = rpc::decode_history(answer);
                 const auto finding =
                     page ? carried->cosigning.prove(*page)
                          : Result<std::optional<audit::Finding>>(Unexpected<Error>(page.error()));
                 if (!finding) return;
                 if (*finding) {
                   found(*carried, **finding);
                 } else {
                   show(carried);
                 }
               });
}

void Visits::found(const Carried& carried, const audit::Finding& finding) {
  if (!nodes_[carried.of]->is_honest() || !nodes_[carried.by]->is_honest()) return;
  promises_.violate("P11", client_.world().queue.now(), finding.what);
}

void Visits::leave_ceremonies(const std::vector<ceremony::Plan>& plans) {
  for (const ceremony::Plan& plan : plans) {
    Result<ceremony::Leader> leader = ceremony::Leader::make(plan);
    QUORATE_INVARIANT(leader.has_value());
    const std::uint64_t now_ms = client_.world().queue.now() / millisecond;
    for (const ceremony::Action& action :
         leader->handle(now_ms, ceremony::Start{ceremony::Begin::from_scratch})) {
      const auto* send = std::get_if<ceremony::Send>(&action);
      const ceremony::Member* member =
          send == nullptr ? nullptr : leader->proposal().target.find(send->member);
      const auto index = member == nullptr ? std::nullopt : client_.place_of(member->identity);
      if (index) client_.call(*index, rpc::ceremony_call(send->call));
    }
  }
}

void Visits::bring_again(std::size_t node, const Request& request, std::size_t times) {
  sign_often(client_, nodes_[node]->identity().public_key(), request, times);
}

void Visits::sign_across_a_resume(std::size_t node, Time time,
                                  const std::vector<Request>& approved) {
#if QUORATE_PLANT
  using Planted = custody::Custody::Planted;
  NodeHost& host = *nodes_[node];
  const auto copy = [&host]() -> std::function<void()> {
    if (!host.is_up()) return nullptr;
    return [&host, image = Planted::nonce_image(host.custody()), crashes = host.crashes()] {
      if (!host.is_up() || host.crashes() != crashes) return;  // that process is gone
      host.world().trace.event(host.world().queue.now(), host.name(), "resumed");
      host.world().trace.say(host.world().queue.now(), host.name(),
                             [] { return std::string("** resumed from a copy of its memory **"); });
      Planted::restore_nonces(host.custody(), image);
    };
  };
  sign_before_and_after(client_, approved, host.identity().public_key(), time, copy);
#else
  static_cast<void>(node);
  static_cast<void>(time);
  static_cast<void>(approved);
#endif
}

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
  if (const auto problem = play_working_day(world_.seed, begin_of_time_s))
    promises_.violate("P12", world_.queue.now(), "gateway " + *problem);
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
  const GatewayCall gateway_call = callers_.next(now_s);
  const attestation::Decision decision = gateway_.decide(gateway_call.envelope, now_s);
  world_.trace.say(now, "gateway", [&] {
    const std::string trick = "; trick: " + std::string(gateway_call.trick);
    return decision.is_allowed() ? "lets somebody in" + trick
                                 : "turns somebody away, " + decision.why + trick;
  });
  second_.now_s = now_s;
  if (const auto problem = find_wrong_decision(second_, gateway_call, decision)) {
    promises_.violate("P12", now, "gateway " + *problem);
  }
}

}  // namespace quorate::sim
