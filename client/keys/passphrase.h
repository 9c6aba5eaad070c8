// Where the passphrase of a key comes from. Blanks in it and around it count; it may be empty.

#pragma once

#include <filesystem>
#include <string>

#include "client/keys/wiped.h"
#include "crypto/base/result.h"

namespace quorate::key_file {

// The first line, without a byte-order mark or line end. The file may be a pipe. `io`, `usage`.
[[nodiscard]] Result<Wiped> passphrase_in(const std::filesystem::path& file);

// From the controlling terminal, without echo. Ctrl-C raises SIGINT once the echo is back.
// `usage` where there is no terminal, or no answer.
[[nodiscard]] Result<Wiped> ask_passphrase(const std::string& prompt);

}  // namespace quorate::key_file
