// Finishes the hand-overs of a root: docs/protocol/handover.md. Any client may, at any
// time, and as often as it likes. It needs no trust, since the member verifies all that it brings.

#pragma once

#include <vector>

#include "client/home/survey.h"

namespace quorate::handover {

struct StillWaiting {
  nodes::Node node;
  Error why;
};
struct Carried {
  std::vector<nodes::Node> finished;  // those that waited, and wait no more
  std::vector<StillWaiting> waiting;  // members of the newest epoch
};

// Also to nodes that have left the root, because others may need their notes.
Carried carry(nodes::Nodes& nodes, const nodes::Survey& survey, const ceremony::EpochRecord& root);

}  // namespace quorate::handover
