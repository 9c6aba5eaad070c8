#include "client/acme/core.h"

#include <algorithm>

#include "client/acme/engine.h"

namespace quorate::front_end {
namespace {

constexpr std::uint64_t differences_shown_s = 86'400;

std::vector<std::string> profiles_stranded_at(const Config& config, const std::string& root) {
  const auto is_here = [&](const Source& source) { return source.root == root; };
  const auto is_leaving = [&](const Source& source) {
    const RootSettings* settings = config.root(source.root);
    return settings == nullptr || settings->leave_by_s.has_value();
  };
  std::vector<std::string> names;
  for (const Profile& profile : config.profiles) {
    if (std::ranges::any_of(profile.from, is_here) && std::ranges::all_of(profile.from, is_leaving))
      names.push_back(profile.name);
  }
  return names;
}

}  // namespace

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
  if (const OrProblem<Done> capacity = check_capacity(); !capacity && out.store_problem.empty()) {
    out.store_problem = std::string(database_file) + " has reached `storage` of [limits]";
  }
  for (const RootSettings& settings : config_.roots) {
    RootFigures& figures = out.roots.emplace_back(RootFigures{settings.name});
    figures.leave_by_s = settings.leave_by_s;
    figures.stranded = profiles_stranded_at(config_, settings.name);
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
                       out.store_problem.empty() && !settings.leave_by_s;
    figures.oldest_revocation_s = store_.oldest_revocation_s(root.id);
  }
  for (const auto& [labels, count] : order_counts_) {
    out.orders.push_back({std::get<0>(labels), std::get<1>(labels), std::get<2>(labels), count});
  }
  for (const auto& [labels, seen] : differing_views_) {
    out.views_differ.push_back({labels.first, labels.second, seen.count,
                                seen.count > 0 && now_.unix_s < seen.last_s + differences_shown_s});
  }
  std::map<std::string, std::uint64_t> unrenewed = store_.unrenewed();
  for (const Profile& profile : config_.profiles) unrenewed.try_emplace(profile.name, 0);
  for (const auto& [profile, count] : unrenewed) out.unrenewed.push_back({profile, count});
  out.validations = validations_.size();
  out.signings = issuances_.size();
  return out;
}

}  // namespace quorate::front_end
