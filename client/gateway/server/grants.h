// For `quorate-gateway check`: which of the nodes' profiles open each route. The gateway never
// compares a statement's profile, so every profile that has the audience and the permission does.

#pragma once

#include <filesystem>

#include "client/gateway/config.h"
#include "client/gateway/login/settings.h"
#include "proto/attestation/policy.h"

namespace quorate::gateway {

// Asks the nodes of the homes that the settings name, relative to `folder`. Whole lines.
std::string format_grants(const Config& config, const std::optional<login::Settings>& login,
                          const attestation::Policy& policy, const std::filesystem::path& folder);

}  // namespace quorate::gateway
