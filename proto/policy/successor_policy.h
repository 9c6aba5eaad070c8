// The section that lets a new root sign what an old one signs.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "crypto/base/result.h"

namespace quorate::policy {

std::string successor_text(const std::string& root, const std::string& by,
                           std::optional<std::uint64_t> renewals_from_s);
// `now`, `+14d`, `+36h`, `2027-01-31` or `2027-01-31T12:00:00Z`. Fails with `usage`.
Result<std::uint64_t> time_as_typed(const std::string& typed, std::uint64_t now_s);

}  // namespace quorate::policy
