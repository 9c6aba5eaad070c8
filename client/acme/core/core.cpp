#include "client/acme/core/core.h"

#include <algorithm>

#include "client/acme/core/engine.h"

namespace quorate::front_end {

Core::Core(Config config, Store& store, Entropy& entropy)
    : engine_(std::make_unique<Engine>(std::move(config), store, entropy)) {}

Core::~Core() = default;

std::vector<Action> Core::handle(Time now, std::vector<Event> events) {
  return engine_->handle(now, std::move(events));
}

Snapshot Core::snapshot() { return engine_->snapshot(); }

Snapshot Engine::snapshot() {
  Snapshot out;
  out.store_problem = store_.database().write_problem();
  for (const RootSettings& settings : config_.roots) {
    RootFigures& figures = out.roots.emplace_back(RootFigures{settings.name});
    figures.leave_by_s = settings.leave_by_s;
    const auto known = roots_.find(settings.name);
    if (known == roots_.end()) continue;
    const Root& root = known->second;
    std::size_t needed = root.threshold;
    for (const auto& [profile, enough] : enough_[root.name]) {
      needed = std::max(needed, std::min(enough, root.members.size()));
    }
    const auto answering = std::count_if(root.members.begin(), root.members.end(),
                                         [](const Member& member) { return member.answers; });
    figures.needed = static_cast<std::uint32_t>(needed);
    figures.members = root.members;
    figures.is_ready = static_cast<std::size_t>(answering) >= needed && !root.chain.empty() &&
                       out.store_problem.empty();
    for (const RevocationRow& oldest : store_.waiting_revocations(root.id, 1)) {
      figures.oldest_revocation_s = oldest.asked_s;
    }
  }
  for (const auto& [labels, count] : order_counts_) {
    out.orders.push_back({std::get<0>(labels), std::get<1>(labels), std::get<2>(labels), count});
  }
  for (const auto& [labels, count] : differing_views_) {
    out.views_differ.push_back({labels.first, labels.second, count});
  }
  std::map<std::string, std::uint64_t> unrenewed = store_.unrenewed();
  for (const Profile& profile : config_.profiles) unrenewed.try_emplace(profile.name, 0);
  for (const auto& [profile, count] : unrenewed) out.unrenewed.push_back({profile, count});
  out.validations = validations_.size();
  out.signings = issuances_.size();
  return out;
}

}  // namespace quorate::front_end
