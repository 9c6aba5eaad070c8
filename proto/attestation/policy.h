// Which roots must vouch for whoever is let in: an attestation policy, as a gateway's operator
// writes it.
//
//   [[root]]                    roots: here, or in the trust bundle that the operator trusts
//   name = "eu"                 ours; shown in decisions
//   type = "ed25519"            ed25519, rsa, ecdsa, node, ssh, oidc
//   key = "…"                   64 hex digits | base64 of the DER SubjectPublicKeyInfo | a key line
//   operator = "ops-eu"
//   t = 2                       threshold roots, if known: how many of which nodes, so that lint
//   members = ["…"]             sees two roots that are one in disguise
//   person = "alice"            ssh: whose key it is, as `sub.id` says it. Left out, it is taken
//                               for the name, and lint and each decision say so
//   presence = "verified"       ssh with a FIDO key: PIN or biometrics, not touch alone
//   issuer, audience, jwks      oidc, instead of `key`; `jwks` is a file
//
//   [require]
//   rule = "2 of (eu, us, corp-idp) and 1 of (oncall-1, oncall-2)"
//   distinct_operators = 2      1 if left out
//   max_life = "5m"             of a statement, at most 1 h, which it is if left out
//   login_life = "12h"          of one that the gateway's own login obtained; else `max_life`
//   single_use = true           false if left out
//
//   [person]                    with roots from a trust bundle, which has no `person`:
//   carol = "carol@example.com" of the ssh root carol
//
// A policy that could be met by fewer than it seems to ask for does not load.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/threshold_rule.h"
#include "proto/statement/trust_bundle.h"

namespace quorate::attestation {

using statement::TrustRoot;

enum class Presence { touched, verified };
enum class Use { repeated, single };

struct Root {
  TrustRoot trust;
  Presence presence = Presence::touched;  // of a FIDO key
  std::string person;                     // ssh: who it is; empty for other types
  // Nobody said who it is, and the name may be another one than statements have: then he can vouch
  // for himself, and count twice.
  bool is_person_assumed = false;

  // What to write beside this root's signature, so that it is tried first: SHA-256 of the key's SSH
  // public blob, or of the issuer, in hex, since some tools take no other keyid. A hint, and the
  // same under every policy that has this root.
  std::string keyid() const;
};

// The section [[root]] of a quorum's Ed25519 root, whose operator has the same name.
std::string root_section(const std::string& name, const std::string& key_in_hex);

// The text of a file that the policy names, relative to the policy.
using ReadFile = std::function<Result<std::string>(const std::string& path)>;

class Policy {
 public:
  // A policy that lists its roots. `configuration`, with file and line, where
  //   a key, a value or a name is not as above; there are no roots, or more than 64
  //   a name is there twice, or unknown to the roots; a root is in no part of the rule
  //   two roots have one key, or providers have a key in common; a key is weak or not canonical
  //   two roots are one person, who would count twice
  //   the rule is nested more than 8 deep, can't be met, or names a root twice
  //   distinct_operators is 0, or more than the operators that the roots have
  static Result<Policy> load(std::string_view text, const std::string& file, const ReadFile& read);
  // A policy without [[root]]: those of the bundle's roots count that its rule names.
  static Result<Policy> load(std::string_view text, const std::string& file,
                             const statement::BundleContents& bundle);
  // Whether this policy lists no roots, and so needs a bundle.
  static Result<bool> needs_bundle(std::string_view text, const std::string& file);

  const std::vector<Root>& roots() const { return roots_; }
  const Root* find(std::string_view name) const;
  // The root that a signature's keyid names: by Root::keyid(), or by its name here.
  const Root* hinted(std::string_view keyid) const;
  const statement::Rule& rule() const { return rule_; }
  std::uint64_t distinct_operators() const { return distinct_operators_; }
  std::uint64_t max_lifetime_s() const { return max_lifetime_s_; }
  std::uint64_t login_lifetime_s() const { return login_lifetime_s_; }
  Use use() const { return use_; }

  // Whether the rule is met by these, and they have enough operators.
  bool is_met(const std::set<std::string>& vouched) const;
  std::set<std::string> operators(const std::set<std::string>& names) const;

 private:
  friend class PolicyReader;

  std::vector<Root> roots_;                                // in the order of their names
  std::map<std::string, std::size_t, std::less<>> hints_;  // places in roots_
  statement::Rule rule_;
  std::uint64_t distinct_operators_ = 1;
  std::uint64_t max_lifetime_s_ = statement::longest_access_s;
  std::uint64_t login_lifetime_s_ = statement::longest_access_s;
  Use use_ = Use::repeated;
};

}  // namespace quorate::attestation
