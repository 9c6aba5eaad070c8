#include "platform/containers/background_jobs.h"

namespace quorate::node {

const std::any* BackgroundJobs::result(const Key& key) const {
  for (const auto& [of, found] : state_->results) {
    if (of == key) return &found;
  }
  return nullptr;
}

void BackgroundJobs::forget(const Key& key) {
  std::erase_if(state_->results, [&](const auto& entry) { return entry.first == key; });
}

std::optional<BackgroundJob> BackgroundJobs::begin(const Key& key, std::function<std::any()> work) {
  if (state_->under_way.contains(key)) return BackgroundJob([] { return Finish([] {}); });
  if (state_->under_way.size() >= most_under_way) return std::nullopt;
  state_->under_way.insert(key);
  return BackgroundJob([state = state_, key, compute = std::move(work)] {
    return Finish([state, key, found = compute()]() mutable {
      state->under_way.erase(key);
      if (state->results.size() >= most_results) state->results.pop_front();
      state->results.emplace_back(key, std::move(found));
    });
  });
}

}  // namespace quorate::node
