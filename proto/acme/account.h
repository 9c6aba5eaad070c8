// To a node an ACME account is its key.

#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "proto/oidc/jwk.h"

namespace quorate::acme {

// SHA-256 of the key's JWK, in the text that RFC 7638 hashes.
using Account = ByteArray<32>;

// THUMB: the account in base64url, 43 characters.
std::string thumb(const Account& account);
std::optional<Account> account_of_thumb(std::string_view thumb);

// `ACME:THUMB`: the requester's name where no [[person]] has the account, and on revocation lists.
inline constexpr std::string_view requester_prefix = "ACME:";
std::string requester_name(const Account& account);

inline constexpr std::size_t jwk_limit = 2048;  // of the text that is hashed
inline constexpr std::size_t jws_limit = std::size_t{36} * 1024;

// RSA of 2,048 to 8,192 bits with an exponent as in statements, P-256, P-384, P-521 or Ed25519.
class AccountKey {
 public:
  // A JWK as a client writes it: with blanks, in any order, and with more members. `malformed` if it is
  // no JSON object, else `key_not_allowed`.
  static Result<AccountKey> parse(std::string_view jwk);
  // The same, and `malformed` unless it is exactly what jwk() gives.
  static Result<AccountKey> decode(std::string_view jwk);

  // The text that RFC 7638 hashes: what to store, and what evidence holds.
  const std::string& jwk() const { return key_.text(); }
  Account account() const;
  const ssh::PublicKey& ssh_key() const { return ssh_key_; }
  // The one that this key signs with.
  jose::Algorithm algorithm() const;

  // `signature_invalid`, also if `alg` does not fit the key.
  Status verify(const jose::Jws& jws) const;
  // Reads a JWS in the compact form, and verifies it. `too_large` above jws_limit, else `signature_invalid`.
  Result<jose::Jws> open(std::string_view compact) const;

 private:
  AccountKey(jose::PublicKey key, ssh::PublicKey ssh_key)
      : key_(std::move(key)), ssh_key_(std::move(ssh_key)) {}

  jose::PublicKey key_;
  ssh::PublicKey ssh_key_;
};

// What the keys above sign with: `RS256`, `ES256`, `ES384`, `ES512`, `EdDSA`.
inline constexpr std::array account_algorithms = {jose::Algorithm::rs256, jose::Algorithm::es256,
                                                  jose::Algorithm::es384, jose::Algorithm::es512,
                                                  jose::Algorithm::eddsa};

}  // namespace quorate::acme
