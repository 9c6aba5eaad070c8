// Before a reshare: whether its hand-over would succeed. Afterwards the old shares are gone, and a
// member that can't be told signs nothing.

#pragma once

#include <optional>
#include <vector>

#include "client/home/survey.h"

namespace quorate::handover {

// Whether a threshold of the root's members can give notes, by their release.
bool is_possible(const nodes::Survey& survey, const ceremony::EpochRecord& base);
// Whether so many say that they can't that the rest are too few. A silent member may be able to.
bool is_ruled_out(const nodes::Survey& survey, const ceremony::EpochRecord& base);

// Why the notes would not count at one new member. With neither of the two, too few give one.
struct Obstacle {
  nodes::Node member;
  std::optional<ssh::PublicKey> list_root = {};  // that it would have to heed first
  bool is_retirement = false;                    // that it would have to take first
};
// Asks both sides for trial notes. Members of an older release do not wait, and are passed over.
std::vector<Obstacle> try_notes(nodes::Nodes& nodes, const nodes::Survey& survey,
                                const ceremony::EpochRecord& base, const ceremony::Side& target);

}  // namespace quorate::handover
