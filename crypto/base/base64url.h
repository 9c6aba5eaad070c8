// Base64 for URLs without padding (RFC 4648 section 5), as JOSE and OAuth write bytes.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate {

std::string to_base64url(ByteView bytes);

// Refuses padding, blanks, unused bits that are not zero, and anything else that to_base64url()
// would not have written: `malformed`.
Result<Bytes> from_base64url(std::string_view text);

}  // namespace quorate
