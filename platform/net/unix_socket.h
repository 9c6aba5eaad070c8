// A listening Unix socket as a descriptor, for servers that do without Asio.

#pragma once

#include <filesystem>

#include "crypto/base/result.h"
#include "platform/os/open_file.h"

namespace quorate::net {

// It blocks, and other programs don't inherit it. Fails as listen() of listen.h.
Result<OpenFile> listen_at(const std::filesystem::path& file, unsigned mode);

}  // namespace quorate::net
