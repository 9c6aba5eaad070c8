// A compact JWS with claims in it (RFC 7515, RFC 7519), strictly by its form. Nothing in it has
// been verified yet.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "proto/oidc/discovery.h"
#include "proto/oidc/jwk.h"
#include "proto/statement/request.h"

namespace quorate::oidc {

inline constexpr std::size_t max_token_length = statement::token_limit;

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
  static Result<Token> parse(std::string_view compact);
  // For a token that a node has accepted, in whichever release. It leaves the header unread.
  static Result<Token> parse_claims(std::string_view compact);

  // `token_invalid` if the algorithm is not the key's, or the signature does not verify.
  Status verify(const jose::PublicKey& key) const;
};

// The issuer that the token names in `iss`, or null. Two may share that, one for people and one for
// jobs: then a `nonce` tells whose token it is.
template <typename Range, typename Projection = std::identity>
const Issuer* find_issuer(const Range& all, const Token& token, Projection issuer_in = {}) {
  const Binding binding = token.nonce ? Binding::nonce : Binding::audience;
  const Issuer* found = nullptr;
  for (const auto& entry : all) {
    const Issuer& issuer = std::invoke(issuer_in, entry);
    if (issuer.identifier == token.issuer && (found == nullptr || issuer.binding == binding))
      found = &issuer;
  }
  return found;
}

// What a token's claims are compared with, whoever judges the token. A refusal names both values,
// escaped and shortened, and never the token.

// `value`, in backquotes and printable; of a long one the beginning and the end.
std::string shown(std::string_view value);
// `eng`, `ops` and 198 more; "nothing" where there is none.
std::string shown(const std::vector<std::string>& values);

// What two names of one provider often differ by, and nobody sees: the slash at the end. Empty
// where it is something else.
std::string slash_between(std::string_view claimed, std::string_view wanted);

// OpenID Connect Core, 3.1.3.7: `aud` is the audience alone; or it is one of several, and `azp`
// says that the token was made for it. `token_audience`.
Status check_audience(const Token& token, const std::string& audience);

// By how much a provider's clock may differ.
inline constexpr std::uint64_t token_skew_s = 60;

// `exp`, `nbf` and `iat`, each with token_skew_s of grace. `token_expired`.
Status check_times(const Token& token, std::uint64_t now_s);

// `token_nonce`.
Status check_nonce(const Token& token, std::string_view nonce);

// Of issuers whose tokens are bound by `aud`: in it stand texts that bind the token to a request
// (statement::token_audience()), and beside them at most `audience`, which may be empty.
// `token_audience`.
Status check_other_audiences(const Token& token, const std::string& audience);
// It is bound to the request of this nonce, and to no other. `token_nonce`.
Status check_bound_audience(const Token& token, std::string_view nonce);

}  // namespace quorate::oidc
