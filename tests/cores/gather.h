// One signature through the client's coordinator and the nodes' cores, in one thread.

#pragma once

#include <vector>

#include "client/signing/follower.h"
#include "proto/statement/root_id.h"
#include "proto/statement/statement.h"
#include "sim/world/client_host.h"
#include "tests/cores/quorum_fixture.h"

namespace quorate::testing {

// Carries the coordinator's asks to the cores. Hosts that are down are unreachable.
inline signing::Action gather(QuorumFixture& world, const ceremony::EpochRecord& root,
                              const statement::Statement& asked, const Person* who = nullptr) {
  const Bytes request = world.request_for(asked, who != nullptr ? *who : world.requester);
  const ssh::PublicKey key = statement::ed25519_root(root.root_id()).value();
  signing::Task task{root,
                     "test",
                     {},
                     statement::request_id(statement::encode(asked)),
                     statement::to_be_signed(asked, key, root.terms).value()};
  for (std::uint16_t i = 0; i < static_cast<std::uint16_t>(world.hosts.size()); ++i) {
    task.names.emplace(frost::Identifier::make(i + 1u).value(), world.hosts[i]->name);
  }
  signing::Latencies latencies;
  auto coordinator = signing::AnyCoordinator::make(std::move(task), latencies).value();
  std::vector<signing::Action> todo = coordinator.handle(world.clock_ms, signing::Start{});
  const auto carry = [&](frost::Identifier node, const node::Call& call) -> signing::Event {
    Host& host = *world.hosts[node.number() - 1u];
    if (!host.is_up()) return signing::Lost{node, "connection refused"};
    return sim::signing_event(root, node,
                              host.handle(world.desk.public_key(), call, world.now()).value());
  };
  while (!todo.empty()) {
    const signing::Action action = todo.front();
    todo.erase(todo.begin());
    signing::Event event = signing::Tick{};
    if (const auto* commit = std::get_if<signing::RequestCommitments>(&action)) {
      event = carry(commit->node, node::Commit{root.root_id(), root.members.epoch, 1});
    } else if (const auto* sign = std::get_if<signing::RequestPartial>(&action)) {
      event = carry(sign->node, node::SignCall{request,
                                               root.root_id(),
                                               root.members.epoch,
                                               sign->commitments,
                                               {},
                                               sign->wants_proof});
    } else if (const auto* wake = std::get_if<signing::WakeAt>(&action)) {
      if (!todo.empty()) continue;
      world.clock_ms = std::max(world.clock_ms, wake->time_ms);
    } else {
      return action;
    }
    for (signing::Action& next : coordinator.handle(world.clock_ms, event)) {
      todo.push_back(std::move(next));
    }
  }
  // Nobody can say anything more: the caller's patience ends.
  for (signing::Action& last : coordinator.handle(world.clock_ms, signing::Deadline{})) {
    return std::move(last);
  }
  ADD_FAILURE() << "the coordinator ended with nothing";
  return signing::Failed{};
}

}  // namespace quorate::testing
