// What a program needs to know and to set about its own process, on Linux and on macOS.

#pragma once

#include <filesystem>
#include <vector>

#include "platform/os/open_file.h"

namespace quorate::os {

// The file of this program, with symbolic links resolved. Empty if the system does not tell.
std::filesystem::path own_program();

// The numbers of our open files, from `first` on.
std::vector<int> open_files_from(int first);

// Keeps our memory out of core dumps, and away from the user's debuggers. If that fails, errno says
// why.
[[nodiscard]] bool hide_memory();

// Whether memory that is not locked may be written to a disk.
bool has_swap();

// Catches SIGTERM, SIGINT and SIGHUP from now on, except those that we were started to ignore, as
// by nohup. Returns a file that becomes readable when one has arrived. The signals still end a
// forked child. Call it once. Fails with `io`.
Result<OpenFile> catch_stop_signals();

}  // namespace quorate::os
