// An identity provider as a node's policy names it: whose tokens are believed, of which kind, and
// where the keys come from. What the node then learns of it (keys, expiry) is in providers.h.

#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "crypto/base/result.h"
#include "proto/oidc/algorithm.h"
#include "proto/statement/identity.h"

namespace quorate::oidc {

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
  std::string trusted_email_claim = {};  // these two as in subject::Naming
  std::string account_claim = {};
  std::set<std::string> system_accounts = {};  // those that its tokens may lead to

  subject::Naming naming() const { return {email_domains, trusted_email_claim, account_claim}; }
  bool is_pinned() const { return !keys_file.empty(); }
  bool operator==(const Issuer&) const = default;
};

// What `url` and `issuer` may be: https://HOST[:PORT][/PATH], at most 255 printable characters, no
// user, query or fragment. `configuration` says what is wrong.
[[nodiscard]] Status check_issuer_url(std::string_view url);

}  // namespace quorate::oidc
