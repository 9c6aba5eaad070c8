#include "platform/containers/background_jobs.h"

namespace quorate::containers {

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
  if (state_->under_way.size() >= max_in_progress) return std::nullopt;
  state_->under_way.insert(key);
  return BackgroundJob([state = state_, key, compute = std::move(work)] {
    return Finish([state, key, found = compute()]() mutable {
      state->under_way.erase(key);
      if (state->results.size() >= max_results) state->results.pop_front();
      state->results.emplace_back(key, std::move(found));
    });
  });
}

}  // namespace quorate::containers
