// Counts the approvals of one request by the members and the threshold of their epoch.
//
// A node writes an approval down once, and signs on it again for as long as the request lives, also
// in later epochs. So an approval counts in the epoch that it names and in every later one that began
// before the request ended, wherever its node is a member.

#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "proto/ceremony/epoch_record.h"

namespace quorate::audit {

struct Approval {
  ed25519::Point node;
  std::uint64_t epoch;
  std::uint64_t not_after;  // the request's
};

struct EpochCount {
  const ceremony::EpochRecord* record;
  std::set<ed25519::Point> approved;  // of its members

  bool is_enough() const { return approved.size() >= record->members.threshold; }
};

// The records of one root, by epoch.
using Epochs = std::multimap<std::uint64_t, const ceremony::EpochRecord*>;

// The count of the first epoch in which they are enough; else one for each epoch in which the request
// may have been signed, the one that lacks least first. None where no approval names a known epoch.
std::vector<EpochCount> count_approvals(const Epochs& epochs,
                                        const std::vector<Approval>& approvals);

}  // namespace quorate::audit
