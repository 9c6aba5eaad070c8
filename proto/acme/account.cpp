#include "proto/acme/account.h"

#include <algorithm>

#include <nlohmann/json.hpp>

#include "crypto/base/base64url.h"
#include "crypto/base/invariant.h"
#include "proto/encoding/sha256.h"
#include "proto/oidc/jws.h"

namespace quorate::acme {

std::string thumb(const Account& account) { return to_base64url(account); }

std::optional<Account> account_of_thumb(std::string_view thumb) {
  const Result<Bytes> bytes = from_base64url(thumb);
  Account account;
  if (!bytes || bytes->size() != account.size()) return std::nullopt;
  std::copy(bytes->begin(), bytes->end(), account.begin());
  return account;
}

std::string requester_name(const Account& account) {
  return std::string(requester_prefix) + thumb(account);
}

Result<AccountKey> AccountKey::parse(std::string_view jwk) {
  QUORATE_TRY(const nlohmann::json members, jose::parse_object(jwk, "the JWK"));
  auto key = jose::PublicKey::parse(members);
  if (!key) return fail(Code::key_not_allowed, key.error().message);
  if (!*key) {
    return fail(Code::key_not_allowed,
                "the key is no signing key of the types RSA, P-256, P-384, P-521 and Ed25519");
  }
  auto in_statements = ssh::PublicKey::parse((*key)->ssh_blob());
  if (!in_statements) return fail(Code::key_not_allowed, in_statements.error().message);
  return AccountKey(**std::move(key), *std::move(in_statements));
}

Account AccountKey::account() const { return layout::sha256({bytes_of(jwk())}); }

jose::Algorithm AccountKey::algorithm() const {
  switch (ssh_key_.kind()) {
    case ssh::KeyKind::rsa: return jose::Algorithm::rs256;
    case ssh::KeyKind::ecdsa: return jose::Algorithm::es256;
    case ssh::KeyKind::ecdsa_p384: return jose::Algorithm::es384;
    case ssh::KeyKind::ecdsa_p521: return jose::Algorithm::es512;
    case ssh::KeyKind::ed25519: return jose::Algorithm::eddsa;
    case ssh::KeyKind::fido_ed25519:
    case ssh::KeyKind::fido_ecdsa: break;
  }
  QUORATE_INVARIANT(false);
}

Status AccountKey::verify(const jose::Jws& jws) const {
  if (jose::algorithm_of(jws.algorithm) != algorithm()) {
    return fail(
        Code::signature_invalid,
        "the JWS's `alg` must be " + std::string(jose::name(algorithm())) + " for this key");
  }
  const Status verified = key_.verify(jws, algorithm());
  if (!verified) return fail(Code::signature_invalid, "the JWS's " + verified.error().message);
  return Done{};
}

Result<AccountKey> AccountKey::decode(std::string_view jwk) {
  if (jwk.size() > jwk_limit) return fail(Code::malformed, "the JWK is longer than any key's");
  QUORATE_TRY(AccountKey key, parse(jwk));
  if (key.jwk() != jwk)
    return fail(Code::malformed, "the JWK is not the text that RFC 7638 hashes");
  return key;
}

Result<jose::Jws> AccountKey::open(std::string_view compact) const {
  if (compact.size() > jws_limit) return fail(Code::too_large, "the JWS has more than 36 KiB");
  Result<jose::Jws> jws = jose::Jws::parse(compact);
  if (!jws) return fail(Code::signature_invalid, jws.error().message);
  QUORATE_CHECK(verify(*jws));
  return jws;
}

}  // namespace quorate::acme
