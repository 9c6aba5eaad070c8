// Small files that survive a power cut, and locks. Each call is durable when it returns, and fails
// with `io`.

#pragma once

#include <sys/types.h>

#include <filesystem>

#include "platform/os/open_file.h"

namespace quorate {

// Makes what was written to a file or folder durable. If that fails, errno says why.
[[nodiscard]] bool sync_file(const OpenFile& file);

// Has the disk begin to write, so that a later sync_file() is short. Only a hint, and only on
// Linux.
void begin_sync(const OpenFile& file);

// Makes the names in the folder durable. An empty path is the current folder.
Status sync_folder(const std::filesystem::path& folder);

enum class Umask { applies, ignored };

// Refuses to write over anything: errno is then EEXIST. The name is durable after sync_folder().
Status write_new(const std::filesystem::path& file, ByteView content, mode_t mode,
                 Umask umask = Umask::applies);

// Whoever looks sees the old content or the new. That is first written to `beside`, by default
// FILE.new, and what a crash has left there is removed.
Status write_replacing(const std::filesystem::path& file, ByteView content, mode_t mode,
                       Umask umask = Umask::applies, std::filesystem::path beside = {});

enum class IfLocked { wait, give_up };

// An exclusive lock, which ends with the file or the process. Where there is none, errno says why:
// EWOULDBLOCK if another has it.
[[nodiscard]] bool lock_file(const OpenFile& file, IfLocked if_locked);

}  // namespace quorate
