// What a statement has to say of the nodes' own affairs so that all of them sign it: the profile,
// the newest revocation list and trust bundle. Each node compares that with what it would have
// written itself, and only one payload can be written for all.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "client/rpc/access_terms.h"
#include "crypto/base/result.h"

namespace quorate::attest {

// What one node said, for one root of the policy.
struct NodeTerms {
  std::string root;    // the policy's name
  std::string signer;  // the name of the root that the node signs with: whose profiles count
  driver::AccessTerms terms;
};

struct Terms {
  std::string profile;  // `pol`: its name and hash
  std::string profile_sha256;
  std::string subject;  // the template that `sub.id` is made by: `{person}`, `{oidc.email}`
  std::uint64_t max_life_s = 0;
  std::string list;  // `rev`
  std::uint64_t list_number = 0;
  std::uint64_t bundle_version = 0;
  std::string bundle_sha256;

  friend bool operator==(const Terms&, const Terms&) = default;
};

// What the most roots agree on; those that differ will say so when they are asked. `profile` may be
// empty: then there must be one that more roots have than any other. Fails with
//   profile_unknown  nobody has that profile, or several fit: the message names them
[[nodiscard]] Result<Terms> agree(const std::vector<NodeTerms>& said, const std::string& profile);

}  // namespace quorate::attest
