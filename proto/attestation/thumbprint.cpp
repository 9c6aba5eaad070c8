#include "proto/attestation/thumbprint.h"

#include <nlohmann/json.hpp>

#include "crypto/base/base64url.h"
#include "proto/encoding/sha256.h"
#include "proto/oidc/public_key.h"

namespace quorate::attestation {

using nlohmann::json;

std::string thumbprint(ByteView bytes) { return to_base64url(layout::sha256({bytes})); }

Result<std::string> jwk_thumbprint(const json& jwk) {
  QUORATE_TRY(const auto key, jose::PublicKey::parse(jwk));
  if (!key) return fail(Code::malformed, "the JWK is of a type that does not sign here");
  return key->thumbprint();
}

}  // namespace quorate::attestation
