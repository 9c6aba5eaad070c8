// The file backend's files. What passes through is never secret in the clear.

#pragma once

#include <filesystem>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::custody::file {

// For a file that several processes may make at once: the first one's stays. `unique` is part of the
// name under which it is written, and no other process has the same. Fails with `io`.
Status write_file_once(const std::filesystem::path& path, ByteView content,
                       const std::string& unique);
// Removes what an interrupted write has left of this file. Not synced. Fails with `io`.
Status remove_unfinished(const std::filesystem::path& path);

// Fails with `key_missing` when there is no such file, `io` when it can't be read or is larger than
// `limit`.
Result<Bytes> read_file(const std::filesystem::path& path, std::size_t limit);

// Does nothing when there is no such file. Fails with `io`.
Status remove_file(const std::filesystem::path& path);

// A folder for us alone (0700); it may be there. Fails with `io`.
Status make_folder(const std::filesystem::path& path);

}  // namespace quorate::custody::file
