// The agent's Unix sockets. None of them blocks.

#pragma once

#include <filesystem>

#include "crypto/base/result.h"
#include "platform/os/open_file.h"

namespace quorate::agent {

struct Listening {
  OpenFile lock;  // on PATH.lock: of two that find a dead agent's socket, one replaces it
  OpenFile socket;
};

// For this user alone. `configuration` where an agent runs there; else as listener::listen().
[[nodiscard]] Result<Listening> listen_at(const std::filesystem::path& path);

// No file where nobody listens.
OpenFile connect_to(const std::filesystem::path& path);

}  // namespace quorate::agent
