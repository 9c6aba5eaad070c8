// A compact JWS with claims in it (RFC 7515, RFC 7519), strictly by its form. Nothing in it has
// been verified yet.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/oidc/issuer.h"
#include "proto/oidc/public_key.h"
#include "proto/statement/request.h"

namespace quorate::oidc {

inline constexpr std::size_t longest_token = request::token_limit;

struct Token : jose::Compact {
  Algorithm algorithm;  // says the header
  std::optional<std::string> key_id;

  std::string subject;
  std::optional<std::string> issuer;
  std::optional<std::vector<std::string>> audience;
  std::optional<std::uint64_t> expires, not_before, issued;  // unix seconds
  std::optional<std::string> nonce;
  // Other claims that are texts, lists of texts or truth values. Those inside of an object have its
  // name in front: `kubernetes.io/namespace`.
  std::map<std::string, std::vector<std::string>> claims;
  // Claims that the provider has and did not write into this token (OpenID Connect Core, 5.6.2):
  // Entra's `groups`, where they are too many.
  std::set<std::string> left_out;

  // `token_invalid`: too long; not three parts of strict base64url; header or claims no JSON object
  // with each member once; an algorithm that can't be configured; a header that brings a key along
  // or changes what is signed; a claim of the wrong type; no subject. Times may have fractions, as
  // RFC 7519 has it, which are cut off.
  [[nodiscard]] static Result<Token> parse(std::string_view compact);

  // `token_invalid` if the algorithm is not the key's, or the signature does not verify.
  [[nodiscard]] Status verify(const jose::PublicKey& key) const;
};

}  // namespace quorate::oidc
