#include "sim/world/activities.h"

#include <algorithm>

namespace quorate::sim {

Activity activity_of(const ceremony::Proposal& proposal) {
  if (proposal.kind == ceremony::Kind::refresh) return Activity::refresh;
  if (proposal.kind == ceremony::Kind::import) return Activity::import;
  if (proposal.kind != ceremony::Kind::reshare) return Activity::creation;
  const bool has_same_members =
      std::ranges::equal(proposal.base.members, proposal.target.members, {},
                         &ceremony::Member::identity, &ceremony::Member::identity);
  return has_same_members ? Activity::repair : Activity::reshare;
}

void Activities::note(Activity activity, Time lasts) {
  const auto own = static_cast<std::size_t>(activity);
  until_.at(own) = std::max(until_.at(own), queue_.now() + lasts);
  for (std::size_t other = 0; other < activity_count; ++other) {
    if (other == own || !spans_.at(other).expired() || until_.at(other) > queue_.now())
      overlaps_.set(std::min(own, other) * activity_count + std::max(own, other));
  }
}

Activities::Span Activities::begin(Activity activity) {
  note(activity, 0);
  std::weak_ptr<void>& shared = spans_.at(static_cast<std::size_t>(activity));
  Span span = shared.expired() ? std::make_shared<char>() : shared.lock();
  shared = span;
  return span;
}

}  // namespace quorate::sim
