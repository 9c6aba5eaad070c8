// A gateway's configuration in words, for whoever is about to rely on it.

#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "client/gateway/config.h"
#include "client/gateway/trust_state.h"

namespace quorate::gateway {

// Where it is asked, as proxies and sshd must be told. `folder`: of gateway.toml.
std::filesystem::path absolute_socket(const Config& config, const std::filesystem::path& folder);

// Lines that end with a line feed.
std::string formatted(const Config& config, const TrustState& trust_state,
                      const std::filesystem::path& folder, std::uint64_t now_s);

}  // namespace quorate::gateway
