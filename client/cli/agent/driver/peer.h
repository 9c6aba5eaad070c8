// The process at the other end of a Unix socket.

#pragma once

#include <sys/types.h>

#include <optional>
#include <string>

#include "platform/os/open_file.h"

namespace quorate::agent {

// Nothing where it is another user's and not root's, or this very process.
std::optional<pid_t> admitted_peer(const OpenFile& socket);

// Empty where /proc does not say.
std::string program_of(pid_t process);

// On its controlling terminal, where it has one of this user's that is not our standard error.
void write_to_terminal(pid_t process, const std::string& text);

}  // namespace quorate::agent
