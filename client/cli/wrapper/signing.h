// The two wrappers. Inside client/cli/wrapper only.

#pragma once

#include "client/cli/base/signing.h"

namespace quorate::wrapper {

// They return false if the call is not for a root; then nothing was read or written.
[[nodiscard]] cli::CommandResult<bool> sign_as_gpg(cli::Client& client,
                                                   const std::vector<std::string>& words,
                                                   const cli::RequestParams& request);
[[nodiscard]] cli::CommandResult<bool> sign_as_ssh_keygen(cli::Client& client,
                                                          const std::vector<std::string>& words,
                                                          const cli::RequestParams& request);

}  // namespace quorate::wrapper
