// The two wrappers. Inside client/wrapper only.

#pragma once

#include "client/cli/base/signing.h"

namespace quorate::wrapper {

// Their callers pass no options of ours: QUORATE_KEY, QUORATE_TOKEN_COMMAND, QUORATE_PROFILE.
struct Asking {
  cli::Credentials credentials;
  std::string profile;
};

// False: the call is not for a root, and nothing was read or written.
[[nodiscard]] cli::CommandResult<bool> sign_as_gpg(cli::Client& client,
                                                   const std::vector<std::string>& words,
                                                   const Asking& asking);
[[nodiscard]] cli::CommandResult<bool> sign_as_ssh_keygen(cli::Client& client,
                                                          const std::vector<std::string>& words,
                                                          const Asking& asking);

}  // namespace quorate::wrapper
