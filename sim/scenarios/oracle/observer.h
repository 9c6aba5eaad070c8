// The witness of a run or a sweep.

#pragma once

#include "sim/scenarios/oracle/epoch_promises.h"
#include "sim/scenarios/oracle/promises.h"

namespace quorate::sim {

// Knows beside the promises which roots exist and how requests ended.
class Observer : public EpochPromises {
 public:
  void created(ClientHost& client, const ceremony::Finished& end) override {
    EpochPromises::created(client, end);
    roots.insert_or_assign(end.record.root, end.record);
  }
  void signed_by_quorum(ClientHost& client, const Request& request, const signing::Finished& end,
                        std::size_t sessions) override {
    EpochPromises::signed_by_quorum(client, request, end, sessions);
    ended.insert_or_assign(request.number, client.world().queue.now());
  }
  void gave_up(ClientHost& client, const Request& request, const signing::Report& report) override {
    EpochPromises::gave_up(client, request, report);
    std::string reason = report.summary();
    for (const signing::NodeReport& node : report.nodes) {
      reason += "; " + signing::text(node);
    }
    reasons.insert_or_assign(request.number, reason);
    for (Witness* other : others) other->gave_up(client, request, report);
  }
  void leaves(NodeHost& node, const node::ClientCall& incoming,
              const node::Answer& answer) override {
    if (const auto* call = std::get_if<node::SignCall>(&incoming.call)) {
      node.world().trace.say(node.world().queue.now(), node.name(), [&] {
        const std::uint64_t number = number_of(call->request);
        return (number == 0 ? "#0" : "#" + std::to_string(number)) + " " + formatted(answer);
      });
    }
    EpochPromises::leaves(node, incoming, answer);
  }
  void judged(NodeHost& node, std::span<const node::ClientCall> calls,
              std::span<const std::optional<node::Answer>> answers) override {
    EpochPromises::judged(node, calls, answers);
    for (Witness* other : others) other->judged(node, calls, answers);
  }
  void crashed(NodeHost& node, Cut cut) override {
    for (Witness* other : others) other->crashed(node, cut);
  }
  void failed_to_start(NodeHost& node, const Error& error) override {
    for (Witness* other : others) other->failed_to_start(node, error);
  }

  std::vector<Witness*> others;  // the oracles of workloads and sweeps
  std::map<std::string, ceremony::EpochRecord> roots;
  std::map<std::uint64_t, Time> ended;  // with a signature
  std::map<std::uint64_t, std::string> reasons;
};

}  // namespace quorate::sim
