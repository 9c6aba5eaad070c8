#include "client/gateway/login/session_key.h"

#include "crypto/base/base64url.h"
#include "crypto/ed25519/signing_key.h"
#include "proto/layout/sha256.h"

namespace quorate::login {

std::string thumbprint_of(const CookieSecret& secret) {
  const ed25519::SigningKey key(secret);
  // RFC 8037, appendix A.3: the required members in their order, without blanks.
  const std::string jwk =
      R"({"crv":"Ed25519","kty":"OKP","x":")" + to_base64url(key.public_key().bytes()) + "\"}";
  return to_base64url(layout::sha256({bytes_of(jwk)}));
}

}  // namespace quorate::login
