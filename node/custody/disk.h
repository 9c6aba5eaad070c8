// Small files that survive a power cut: written beside, synced, renamed, and the folder synced too.
// Used by the file backend's own sources; what passes through is never secret in the clear.

#pragma once

#include <filesystem>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::custody::file {

// Replaces what is there. Mode 0600. Fails with `io`.
Status write_file(const std::filesystem::path& path, ByteView content);

// For a file that several processes may make at once: the first one's stays. `unique` is part of the
// name under which it is written, and no other process has the same. Fails with `io`.
Status write_file_once(const std::filesystem::path& path, ByteView content,
                       const std::string& unique);
// What the two calls above leave of this file if they are interrupted. Not synced. Fails with `io`.
Status remove_unfinished(const std::filesystem::path& path);

// Fails with `io`.
Status sync_folder(const std::filesystem::path& folder);

// Fails with `key_missing` when there is no such file, `io` when it can't be read or is larger than
// `limit`.
Result<Bytes> read_file(const std::filesystem::path& path, std::size_t limit);

// Does nothing when there is no such file. Fails with `io`.
Status remove_file(const std::filesystem::path& path);

// A folder for us alone (0700); it may be there. Fails with `io`.
Status make_folder(const std::filesystem::path& path);

}  // namespace quorate::custody::file
