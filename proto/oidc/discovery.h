// The page where a provider says of itself where its keys are, and where browsers and codes go:
// OpenID Connect Discovery 1.0, section 4.

#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "crypto/base/result.h"
#include "proto/oidc/jws.h"
#include "proto/statement/evidence.h"

namespace quorate::oidc {

// Where the keys of `issuer` are. The document must say of itself that it is that issuer's, letter
// by letter, else one provider could speak for another. `malformed`.
Result<std::string> keys_url(std::string_view document, std::string_view issuer);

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
Result<Endpoints> endpoints(std::string_view document, std::string_view issuer);

// Where a provider's documents are: https, and nothing that two readers could understand in two
// ways.

enum class Query { forbidden, allowed };

// https://HOST[:PORT][/PATH][?QUERY]: printable ASCII, at most 255 characters, a host of letters,
// digits, dots and hyphens or an IPv6 address in brackets, no user, no fragment, no backslash.
// `malformed` says what is wrong.
Status check_https_url(std::string_view url, Query query);

// OpenID Connect Discovery 1.0, section 4.1.
std::string discovery_url(std::string_view issuer);

// An identity provider as a node's policy names it: whose tokens are believed, of which kind, and
// where the keys come from. What the node then learns of it (keys, expiry) is in provider_keys.h.

using jose::Algorithm;

// Debian's file of all public CAs has some 220 KiB.
inline constexpr std::size_t ca_file_limit = std::size_t{4} * 1024 * 1024;

// What says in a token for which request it was asked for.
enum class Binding {
  nonce,     // of people: the claim `nonce`
  audience,  // of jobs, which get no nonce and choose their audience: `aud`
};

struct Issuer {
  std::string name;  // in the policy
  std::string
      identifier;  // exactly what the claim `iss` says: `url`, or `issuer` beside `keys_file`
  std::string keys_file;  // a pinned JWK set, read once when the policy is loaded; empty: discovery
  std::string ca_file;    // PEM, whom to trust over TLS instead of the system; empty: the system
  std::string audience;   // may be empty with Binding::audience
  std::set<Algorithm> algorithms;
  std::uint64_t max_age_s = 300;        // of a token when it is first seen, from `iat`
  std::set<std::string> email_domains;  // whose addresses the provider speaks for
  Binding binding = Binding::nonce;
  std::string trusted_email_claim = {};  // these two as in statement::Naming
  std::string account_claim = {};
  std::set<std::string> system_accounts = {};  // those that its tokens may lead to
  std::set<std::string> named_clients = {};    // the OAuth clients that profiles name

  statement::Naming naming() const { return {email_domains, trusted_email_claim, account_claim}; }
  bool is_pinned() const { return !keys_file.empty(); }
  bool operator==(const Issuer&) const = default;
};

// What `url` and `issuer` may be: https://HOST[:PORT][/PATH], at most 255 printable characters, no
// user, query or fragment. `configuration` says what is wrong.
Status check_issuer_url(std::string_view url);

}  // namespace quorate::oidc
