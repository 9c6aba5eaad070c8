// A first scenario file for a root that exists. The operator then adds places and failure rates.

#pragma once

#include <string>
#include <vector>

namespace quorate::sim::availability {

struct DraftMember {
  std::string name;
  std::string operator_name;  // empty: not known
};

// load() reads it as it is. All failure rates in it are guesses, and the report's notes say so until
// the line `guessed` is deleted.
std::string draft(const std::string& title, std::size_t threshold,
                  const std::vector<DraftMember>& members);

}  // namespace quorate::sim::availability
