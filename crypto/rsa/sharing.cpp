#include "crypto/rsa/sharing.h"

namespace quorate::rsa {

bool operator==(const Sharing& one, const Sharing& other) = default;

}  // namespace quorate::rsa
