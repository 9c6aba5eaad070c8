// The page where a provider says of itself where its keys are, and where browsers and codes go:
// OpenID Connect Discovery 1.0, section 4.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/result.h"

namespace quorate::oidc {

// Where the keys of `issuer` are. The document must say of itself that it is that issuer's, letter
// by letter, else one provider could speak for another. `malformed`.
[[nodiscard]] Result<std::string> keys_url(std::string_view document, std::string_view issuer);

// What a relying party needs, besides the keys.
struct Endpoints {
  std::string authorization;
  std::string token;
  std::string end_session;  // where people log out of the provider; empty where it has no such page
  // Whether it says in each answer whose answer it is (RFC 9207), so that one without that is not
  // its own.
  bool names_itself = false;
  std::string device{};  // where the device flow begins (RFC 8628); empty where it has none

  friend bool operator==(const Endpoints&, const Endpoints&) = default;
};
// As above: `malformed` too where an endpoint is missing or no https URL, and where the provider
// names the methods of PKCE that it knows, and S256 is not among them.
[[nodiscard]] Result<Endpoints> endpoints(std::string_view document, std::string_view issuer);

}  // namespace quorate::oidc
