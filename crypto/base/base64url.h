// URL-safe Base64 without padding (RFC 4648 section 5), as used by JOSE and OAuth.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate {

std::string to_base64url(ByteView bytes);

// Accepts only the canonical form that `to_base64url()` writes. Fails with `malformed` on anything
// else, including padding, whitespace and nonzero unused bits.
Result<Bytes> from_base64url(std::string_view text);

}  // namespace quorate
