// Makes a person's ssh trust the quorum's host CA, by adding its line to their known_hosts. A
// shell's `>>` is not good enough: PowerShell writes UTF-16, and a missing line feed joins two
// lines.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/operations/base/client.h"

namespace quorate::operations {

// The `@cert-authority` lines of a file that `quorate setup roots` or `quorate root trust` wrote.
// Fails with `usage` if it has none, or anything else but comments. Empty without a file. A
// quorum's link may stand in the place of its name.
CommandResult<std::vector<std::string>> read_host_authorities(const std::optional<Path>& file);

struct SshFileAddition {
  Path file;
  std::string text;  // to append; empty if the file has all lines already
};

// The file is ~/.ssh/known_hosts. Under WSL, it is the one beside the person's `key` if that lies
// in a folder named .ssh, which may be Windows' own.
CommandResult<SshFileAddition> plan_known_hosts(const std::vector<std::string>& authorities,
                                                const Path& key);

// Appends, as ssh itself does, so the file keeps its owner, mode and links. Reports what it did.
CommandResult<Done> append_to_ssh_file(const SshFileAddition& change, const Observer& observer);

// Both steps, for a person who has consented already. Does nothing without `authorities`.
CommandResult<Done> add_known_hosts(const std::vector<std::string>& authorities, const Path& key,
                                    const Observer& observer);

}  // namespace quorate::operations
