#include "crypto/rsa/sharing.h"

namespace quorate::rsa {

bool operator==(const Sharing& a, const Sharing& b) = default;

}  // namespace quorate::rsa
