// The database's password, from a file as editors and `echo` save it.

#pragma once

#include <filesystem>

#include "crypto/base/result.h"
#include "crypto/base/secret_bytes.h"

namespace quorate::store::postgres {

inline constexpr std::size_t longest_password_file = 4096;
// Ends with a zero byte, as libpq wants it.
using Password = SecretBytes<longest_password_file + 1>;

// The file's one line, without a byte-order mark and the line's end; blanks belong to the password.
// No file name gives an empty one. Fails with `configuration`.
[[nodiscard]] Result<Password> read_password(const std::filesystem::path& file);

}  // namespace quorate::store::postgres
