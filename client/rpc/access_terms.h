// What a node says that an access statement must hold for it to sign: the answer to "which profile,
// which revocation list, which bundle?", that every node compares with its own.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "client/rpc/forward.h"
#include "crypto/base/result.h"

namespace quorate::driver {

// A profile for access statements: of its content, what whoever writes one has to know.
struct AccessProfile {
  std::string root;  // the name of the root that it is for
  std::string name;
  std::string sha256;   // in hex, over its canonical JSON
  std::string subject;  // the template that `sub.id` is made by: `{person}`
  std::uint64_t max_life_s = 0;

  friend bool operator==(const AccessProfile&, const AccessProfile&) = default;
};

struct AccessTerms {
  std::string list;  // empty: this node holds none, and any name will do
  std::uint64_t list_number = 0;
  std::uint64_t bundle_version = 0;
  std::string bundle_sha256;  // in hex; empty: it holds none
  std::vector<AccessProfile> profiles;

  friend bool operator==(const AccessTerms&, const AccessTerms&) = default;
};

// `malformed`. Profiles of kinds that this client does not know are an error too: better none than
// half of one.
[[nodiscard]] Result<AccessTerms> decode(const wire::v1::AccessTerms& message);

}  // namespace quorate::driver
