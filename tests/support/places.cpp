#include "tests/support/places.h"

#include <cstdlib>

namespace quorate::places {

std::string tree() { return QUORATE_TREE; }
std::string programs() {
  const char* const other = std::getenv("QUORATE_PROGRAMS");  // NOLINT(concurrency-mt-unsafe)
  return other != nullptr ? other : QUORATE_PROGRAMS;
}

}  // namespace quorate::places
