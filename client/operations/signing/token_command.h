// Runs the user's command that fetches an ID token:
//
//   --token-command 'kubectl create token release --audience={audience}'
//
// `/bin/sh -c` runs it when the request is made. {audience} and {nonce} in it, and QUORATE_AUDIENCE
// and QUORATE_NONCE in its environment, are the values that the ID token must carry. They consist
// of letters, digits and `:_-`, so quoting does not change them. The command's standard input is
// empty, and its standard error is ours.

#pragma once

#include <string>

#include "client/operations/base/error.h"

namespace quorate::operations {

// What the command wrote, without checking that it is a token. `tool_failed`: it did not start, or
// ended with anything but 0; `usage`: it wrote far too much.
[[nodiscard]] CommandResult<std::string> run_token_command(const std::string& command,
                                                           const std::string& nonce);

}  // namespace quorate::operations
