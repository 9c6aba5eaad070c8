// The end of a key file. Out of reach are copies, backups, agents, and the old blocks of a flash disk
// or of a file system that copies on write.

#pragma once

#include <cstdint>
#include <filesystem>

#include "crypto/base/result.h"

namespace quorate::key_file {

struct Destroyed {
  std::filesystem::path file;     // where it was, symbolic links followed
  std::uint64_t other_links = 0;  // hard links that stay, and now hold zeros
};

// Overwrites with zeros, syncs, removes, syncs the folder; a read-only file of our own too. Of a
// symbolic link, the target and then the link. Does not look whether there is a key inside, but
// leaves alone what is no regular file or too large for a key file. `io`: the message says how far
// it came, and it may be called again.
[[nodiscard]] Result<Destroyed> destroy(const std::filesystem::path& path);

// Whether it is as a crash between overwriting and removing leaves it: zeros, at least one.
bool is_overwritten(const std::filesystem::path& path);

}  // namespace quorate::key_file
