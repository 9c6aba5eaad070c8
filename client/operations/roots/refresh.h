// New shares of a root for the same members.

#pragma once

#include "client/operations/roots/lead_ceremony.h"

namespace quorate::cli {

// Without `signers` as a timer does it. Every member must answer, and have its share.
[[nodiscard]] CommandResult<ceremony::EpochRecord> refresh_root(
    Client& client, const Survey& survey, ceremony_leader::Base base,
    const std::optional<Signers>& signers);

}  // namespace quorate::cli
