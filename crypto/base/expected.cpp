#include "crypto/base/expected.h"

#include <stdexcept>

namespace quorate {

void throw_for_missing_value() {
  throw std::logic_error("internal error: a result that failed has no value; please report this");
}

}  // namespace quorate
