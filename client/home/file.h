// Small files, read and written whole.

#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <string_view>

#include "crypto/base/result.h"

namespace quorate::home {

using Path = std::filesystem::path;

// "-" is standard input, which can be read once. Fails with `io`, and `too_large` above the limit.
// The message names the file.
[[nodiscard]] Result<std::string> read_file(const Path& path, std::size_t limit);

enum class Existing { refuse, replace };

// Writes a new file beside it, syncs it and moves it into place: whoever looks sees the old content
// or the new. Creates the folder (mode 0700) where it is missing. Fails with `io`; with `usage`
// where the file exists and Existing::refuse was said.
[[nodiscard]] Status write_file(const Path& path, std::string_view content, mode_t mode,
                                Existing existing);

class MappedFile;

// The same of several parts, one after the other. Where they lie in `source`, only a few MiB of it
// are in memory at a time.
[[nodiscard]] Status write_parts(const Path& path, std::initializer_list<std::string_view> parts,
                                 mode_t mode, Existing existing,
                                 const MappedFile* source = nullptr);

// Whether there is a file; not why not.
bool is_there(const Path& path);

// Creates the folder and those above it (mode 0700) where they are missing. Fails with `io`.
[[nodiscard]] Status make_folder(const Path& folder);

}  // namespace quorate::home
