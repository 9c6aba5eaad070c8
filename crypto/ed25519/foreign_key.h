// Validates Ed25519 keys and signatures made by other software. Such a key may lie outside the
// prime-order subgroup, which `Point` does not allow, so these functions take the encoded key.

#pragma once

#include "crypto/base/bytes.h"

namespace quorate::ed25519 {

// Returns true if the key is canonically encoded, on the curve and not of small order. Anyone could
// forge signatures under a small-order key. Mixed-order keys are allowed, because the verifier's
// result for them is well defined.
[[nodiscard]] bool is_usable_key(ByteView encoded);

// Verifies a signature by the same rules as `verifies()` in signing_key.h. Also returns false if
// the key or signature has the wrong length.
[[nodiscard]] bool verifies_for(ByteView encoded_key, ByteView message, ByteView signature);

}  // namespace quorate::ed25519
