// A token from a command of the user's: what fetches one knows its provider, and not us.
//
//   --token-command 'kubectl create token release --audience={audience}'
//
// `/bin/sh -c` runs it when the request is made, and only then is known what the token must say. So
// {audience} and {nonce} stand for that in the command, and so do QUORATE_AUDIENCE and
// QUORATE_NONCE in its environment. Both consist of letters, digits and `:_-`, so that no quoting
// changes them. Its standard input is empty; what it writes on standard error goes where ours does.

#pragma once

#include <string>

#include "client/operations/base/error.h"

namespace quorate::operations {

// What the command wrote, without checking that it is a token. `tool_failed`: it did not start, or
// ended with anything but 0; `usage`: it wrote far too much.
[[nodiscard]] CommandResult<std::string> run_token_command(const std::string& command,
                                                           const std::string& nonce);

}  // namespace quorate::operations
