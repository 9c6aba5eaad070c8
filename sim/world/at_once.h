// Runs a client's core to its end, for runs without a network: each ask returns with its answer.
// The core's clock jumps to each of its timers, for up to ten seconds.

#pragma once

#include <functional>

#include "client/ceremony/leader.h"
#include "client/signing/coordinator.h"

namespace quorate::sim {

struct Signers {
  std::function<coordinator::Event(const coordinator::AskCommitments&)> commit;
  std::function<coordinator::Event(const coordinator::AskToSign&)> sign;
};
Expected<Bytes, coordinator::Report> sign_at_once(coordinator::Task task, const Signers& signers);

[[nodiscard]] Result<ceremony::EpochRecord> lead_at_once(
    ceremony_leader::Plan plan,
    const std::function<ceremony_leader::Event(const ceremony_leader::Send&)>& carry);

}  // namespace quorate::sim
