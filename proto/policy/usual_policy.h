// The policy that a new quorum begins with. It fits the roots that `quorate setup` makes:
// ssh-users, ssh-hosts, tls, releases, revocations and trust.

#pragma once

#include <optional>
#include <string>

#include "crypto/base/result.h"

namespace quorate::policy {

// In lower case and without a final dot. Fails with `usage` unless it is a domain name.
Result<std::string> domain_as_typed(std::string_view typed);

// A whole policy, with comments. Its groups are empty, so it allows nothing until somebody is
// admitted. With `operators_needed` it is the shared policy, under which so many operators revoke
// together. Without it, it is a node's own policy.toml, under which each of `admins` revokes alone.
Result<std::string> usual_policy(std::string_view domain,
                                 std::optional<std::size_t> operators_needed = {});

}  // namespace quorate::policy
