// Base64 in the alphabet for URLs (RFC 4648 section 5), for bytes that are no secret. As strict as
// from_base64url(), whose constant time would take a tenth of a gateway's processor time.

#pragma once

#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::attestation {

enum class Padding { required, forbidden };

// `malformed` for all but the one text that stands for its bytes.
[[nodiscard]] Result<Bytes> from_url_base64(std::string_view text, Padding padding);

}  // namespace quorate::attestation
