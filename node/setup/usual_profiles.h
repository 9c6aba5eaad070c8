// The policy that `quorate-node init --usual-profiles DOMAIN` writes. It fits the roots that
// `quorate setup roots` makes: ssh-users, ssh-hosts, tls, releases, revocations and trust.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/result.h"

namespace quorate::setup {

inline constexpr std::string_view admins_group = "admins";
inline constexpr std::string_view engineers_group = "engineers";
inline constexpr std::string_view timers_group = "timers";

// In lower case and without a final dot. Fails with `usage` unless it is a domain name.
[[nodiscard]] Result<std::string> domain_as_typed(std::string_view typed);

// A whole policy.toml, with comments. Its groups are empty, so it allows nothing until somebody is
// admitted. The same domain gives the same profiles, with the same hashes, at every node.
[[nodiscard]] Result<std::string> usual_policy(std::string_view domain);

}  // namespace quorate::setup
