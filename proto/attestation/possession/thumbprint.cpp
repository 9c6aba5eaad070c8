#include "proto/attestation/possession/thumbprint.h"

#include <initializer_list>

#include <nlohmann/json.hpp>

#include "crypto/base/base64url.h"
#include "proto/layout/sha256.h"
#include "proto/oidc/public_key.h"

namespace quorate::attestation {

using nlohmann::json;

std::string thumbprint(ByteView bytes) { return to_base64url(layout::sha256({bytes})); }

Result<std::string> jwk_thumbprint(const json& jwk) {
  // The numbers of a key that passes here have one form, and so has the key.
  QUORATE_TRY(const auto key, oidc::PublicKey::parse(jwk));
  if (!key) return fail(Code::malformed, "the JWK is of a type that does not sign here");
  const std::string& type = jwk.at("kty").get_ref<const std::string&>();
  json required = {{"kty", type}};
  const auto take = [&](std::initializer_list<const char*> members) {
    for (const char* member : members) required[member] = jwk.at(member);
  };
  if (type == "RSA") {
    take({"e", "n"});
  } else if (type == "EC") {
    take({"crv", "x", "y"});
  } else {
    take({"crv", "x"});
  }
  return thumbprint(bytes_of(required.dump()));
}

}  // namespace quorate::attestation
