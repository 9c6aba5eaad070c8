// `quorate revoke --renew --every`: a renewal that is repeated until the process is stopped.

#pragma once

#include "client/cli/revoke/revoke.h"

namespace quorate::cli {

// Returns only if the home can't be opened at first. Its log stays short: it prints a result only if
// that is news, and a warning or an error only if the round before did not have it.
[[nodiscard]] CommandResult<Exit> repeat_renewal(const RevokeParams& params,
                                                 std::chrono::seconds pause, const Common& common,
                                                 const Console& console);

}  // namespace quorate::cli
