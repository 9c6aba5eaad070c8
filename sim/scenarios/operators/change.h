// One thing that is done to a root during a run, as a plan has it.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/world/queue.h"

namespace quorate::sim {

struct Change {
  enum class Kind {
    refresh,
    timed_refresh,
    reshare,   // to other members, with another threshold
    eviction,  // a reshare without the adversary's nodes, after which it breaks into others
    repair,    // of a member whose token has lost the share's key
    restore,   // the repair of a member that was restored from an old backup
    import,    // with the refresh that follows it
    drill,
    take_back,  // a drill or a retirement, and its end
    retire,
  };
  // A second client leads at the same time.
  enum class Rival { none, same_proposal, own_proposal };

  std::string id;  // `change#2`
  Time at = 0;
  Kind kind = Kind::refresh;
  Rival rival = Rival::none;
  std::uint64_t dies_at = 0;     // the step at which its leader is killed, from 1; 0: at none
  Time pause = second;           // before what has failed is taken up again
  Time confirmations_after = 0;  // the operators accept so much later; 0: the leader has their word
  // Of a reshare: places in the list of nodes. Empty: they are drawn when it begins.
  std::vector<std::size_t> members{};
  std::uint16_t threshold = 0;
};

std::string_view name(Change::Kind kind);

}  // namespace quorate::sim
