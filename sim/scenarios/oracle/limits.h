// The promises about a node's limits: what it holds, what has expired, and whom it must serve.

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "crypto/base/bytes.h"
#include "node/core/core.h"
#include "sim/world/node_host.h"

namespace quorate::sim {

// P13: whatever is asked of a node, what it holds and what it answers stays within its limits, and
// who is turned away is told why.

// What is out of bounds in the answers to one batch: too many asks at a time, too many pairs, a
// refusal whose code does not travel or that has no reason for people, a frame too long.
std::optional<std::string> find_unbounded(std::span<const node::ClientCall> calls,
                                          std::span<const std::optional<node::Answer>> answers);

// The same of what the node keeps: ceremonies that are open. Reads the database, so not after every
// event.
std::optional<std::string> find_unbounded(NodeHost& node);

// P1: what has expired is over, and a clock that goes back doesn't bring it back to life. A node
// knows by its own records how late it is at least.

// What of this request was over already at a time (unix, milliseconds) that the node itself had
// written down: its statement, or an approval.
std::optional<std::string> find_expired(ByteView request, std::uint64_t recorded_ms);

// P5: a node's limits are for those who ask more often than they may. Whoever keeps within them is
// served, whatever happens to the node's clocks. Looks at publishing, which is limited by number
// alone, and counts by the time that the node's process was running.

// What one node was asked.
class FairLimits {
 public:
  // A batch, with its answers. Somebody who was turned away without reason, in words.
  std::optional<std::string> judged(const node::Now& now, std::span<const node::ClientCall> calls,
                                    std::span<const std::optional<node::Answer>> answers);

 private:
  std::map<ed25519::Point, std::deque<std::int64_t>> published_;  // when, within the last minute
};

}  // namespace quorate::sim
