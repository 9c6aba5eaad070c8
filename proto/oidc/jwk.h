// A public key that came as a JWK (RFC 7517, RFC 7518 section 6, RFC 8037), and its thumbprint (RFC
// 7638).

#pragma once

#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/oidc/jws.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::jose {

class PublicKey {
 public:
  // Nothing for what RFC 7517 section 5 has us ignore: types, curves and uses that we don't know.
  // `malformed` for a broken key of a type that we do: RSA has 2048 to 8192 bits and an odd
  // exponent of at least 65537, points are on their curve, `alg` and `use` fit, and a private key
  // never stands in a public set.
  static Result<std::optional<PublicKey>> parse(const nlohmann::json& jwk);

  const std::optional<std::string>& id() const { return id_; }
  // What this key may sign with. A JWS only chooses among these.
  const std::set<Algorithm>& algorithms() const { return algorithms_; }

  // The text that RFC 7638 hashes: only the members that make the key, so that `kid` or `alg`
  // change nothing. A key has one such text.
  const std::string& text() const { return text_; }
  std::string thumbprint() const;
  // The same key as SSH writes it. ssh::PublicKey::parse() may refuse its RSA exponent as too
  // large.
  const Bytes& ssh_blob() const { return ssh_blob_; }

  // `signature_invalid` if the algorithm is not the key's, or the signature does not verify.
  // `algorithm` is what the header says. The caller puts whose it is in front of the message.
  Status verify(const Compact& jws, Algorithm algorithm) const;

 private:
  std::optional<std::string> id_;
  std::set<Algorithm> algorithms_;
  std::string text_;
  Bytes ssh_blob_;
};

// What PublicKey::text() is for this key, which is no FIDO key.
std::string jwk_of(const ssh::PublicKey& key);
// SHA-256 of such a text, in base64url.
std::string thumbprint_of(std::string_view jwk);

// The public key in a file in which another program keeps a key.

inline constexpr std::size_t key_file_limit = std::size_t{64} * 1024;

// Takes a JWK, or PEM in the forms of PKCS#8, PKCS#1, SEC 1 and SubjectPublicKeyInfo, of a public
// or a private key. Returns the public key's text as jwk_of() writes it. It never asks for a
// passphrase. `malformed`, `too_large` and `key_not_allowed` say what to give instead, and repeat
// nothing of the file.
Result<std::string> jwk_in_file(ByteView file);

}  // namespace quorate::jose
