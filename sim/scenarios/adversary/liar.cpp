#include "sim/scenarios/adversary/liar.h"

#include <algorithm>

#include "sim/scenarios/adversary/lines.h"

namespace quorate::sim {
namespace {

class OneLiar final : public Behaviour {
 public:
  OneLiar(const StrategyLine& line, World& world, Adversary& adversary)
      : twist_(line.twist), liar_{world, adversary, adversary.stream(line.strategy.name)} {}

  std::optional<Time> leaving(NodeHost& node, const node::Asked& ask,
                              node::Answer& answer) override {
    if (const auto* ceremony = std::get_if<ceremony::Ask>(&ask.ask)) {
      liar_.adversary.saw(*ceremony);
    }
    return twist_(liar_, node, ask, answer);
  }

 private:
  Twist twist_;
  Liar liar_;
};

std::vector<StrategyLine> all_lines() {
  std::vector<StrategyLine> all;
  for (const auto& lines : {signing_lines(), pair_lines(), ceremony_lines(), record_lines(),
                            epoch_lines(), rsa_lines()}) {
    all.insert(all.end(), lines.begin(), lines.end());
  }
  return all;
}

}  // namespace

std::vector<Strategy> node_strategies() {
  std::vector<Strategy> all;
  for (const StrategyLine& line : all_lines()) {
    if (line.strategy.stage < Stage::epoch_member) all.push_back(line.strategy);
  }
  return all;
}

std::vector<Strategy> epoch_member_strategies() {
  std::vector<Strategy> all;
  for (const StrategyLine& line : epoch_lines()) all.push_back(line.strategy);
  return all;
}

std::vector<Strategy> rsa_member_strategies() {
  std::vector<Strategy> all;
  for (const StrategyLine& line : rsa_lines()) all.push_back(line.strategy);
  return all;
}

std::vector<Strategy> lies_about_rsa() {
  std::vector<Strategy> all = rsa_member_strategies();
  std::ranges::copy(rsa_member_strategies(), std::back_inserter(all));
  for (const char* name : {"silent", "selectively-silent", "just-before-timeout", "refuse",
                           "busy-for-ever", "another-kind-of-answer", "signed-by-wrong-identity",
                           "omit", "late-record", "verdict-not-signed"})
    all.push_back(strategy_named(name).value());
  return all;
}

std::unique_ptr<Behaviour> make_behaviour(std::string_view strategy, World& world,
                                          Adversary& adversary) {
  for (const StrategyLine& line : all_lines()) {
    if (line.strategy.name == strategy) return std::make_unique<OneLiar>(line, world, adversary);
  }
  return nullptr;
}

}  // namespace quorate::sim
