// What `cnf` holds of a key: base64url of a SHA-256 hash, without padding.

#pragma once

#include <string>

#include <nlohmann/json_fwd.hpp>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::attestation {

// Of the bytes themselves.
std::string thumbprint(ByteView bytes);

// RFC 7638, of a public key that could verify signatures: `cnf.jkt`. Only the members that make the
// key count, so that `kid` or `alg` change nothing. `malformed`.
[[nodiscard]] Result<std::string> jwk_thumbprint(const nlohmann::json& jwk);

}  // namespace quorate::attestation
