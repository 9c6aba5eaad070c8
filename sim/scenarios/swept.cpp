#include "sim/scenarios/swept.h"

namespace quorate::sim {

SweptRun with_violations(SweptRun run, const std::vector<Violation>& violations,
                         std::string_view lost) {
  if (violations.empty()) return run;
  const Violation& first = violations.front();
  (first.property == lost ? run.lost : run.corrupt) = first.property + ": " + first.what;
  return run;
}

Crash::Crash(std::vector<NodeHost*> nodes, const std::optional<CrashPoint>& point)
    : nodes_(std::move(nodes)),
      point_(point && point->host < nodes_.size() ? point : std::nullopt) {
  for (const NodeHost* node : nodes_) before_.push_back(node->disk.operations());
  if (point_) nodes_[point_->host]->crash_within(point_->operation - 1, point_->cut);
}

SweptRun Crash::outcome() const {
  SweptRun run;
  for (std::size_t i = 0; i < nodes_.size(); ++i)
    run.operations.push_back(nodes_[i]->disk.operations() - before_[i]);
  run.was_cut = point_ && run.operations[point_->host] >= point_->operation;
  return run;
}

}  // namespace quorate::sim
