// Which activities of a run were under way at the same moment of its virtual time.

#pragma once

#include <array>
#include <bitset>
#include <memory>
#include <string_view>

#include "proto/ceremony/proposal.h"
#include "sim/world/queue.h"

namespace quorate::sim {

enum class Activity {
  signing,
  creation,
  refresh,
  reshare,
  repair,
  import,
  retirement,
  hand_over,
  revoking,
  acme_order,
  login,
  approval,
  failover,
  pruning,  // these two are seen only in builds that have the cores' probes
  archiving,
};
inline constexpr auto activity_names = std::to_array<std::string_view>(
    {"signing", "creation", "refresh", "reshare", "repair", "import", "retirement", "hand-over",
     "revoking", "ACME order", "login", "approval", "failover", "pruning", "archiving"});
inline constexpr std::size_t activity_count = activity_names.size();

// A reshare to the same members is a repair.
Activity activity_of(const ceremony::Proposal& proposal);

// Bit `a * activity_count + b`, for a <= b. With a == b it says that the activity took place.
using Overlaps = std::bitset<activity_count * activity_count>;

class Activities {
 public:
  explicit Activities(const Queue& queue) : queue_(queue) {}

  // The activity lasts as long as a copy of this does.
  using Span = std::shared_ptr<void>;
  [[nodiscard]] Span begin(Activity activity);
  void note(Activity activity, Time lasts);

  const Overlaps& overlaps() const { return overlaps_; }

 private:
  const Queue& queue_;
  std::array<std::weak_ptr<void>, activity_count> spans_{};
  std::array<Time, activity_count> until_{};
  Overlaps overlaps_;
};

}  // namespace quorate::sim
