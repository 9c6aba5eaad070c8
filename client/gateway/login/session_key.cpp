#include "client/gateway/login/session_key.h"

#include "crypto/ed25519/signing_key.h"
#include "proto/oidc/public_key.h"

namespace quorate::login {

std::string thumbprint_of(const CookieSecret& secret) {
  const ed25519::SigningKey key(secret);
  return jose::thumbprint_of(jose::jwk_of(ssh::PublicKey::of(key.public_key())));
}

}  // namespace quorate::login
