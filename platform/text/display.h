// Names that others may have chosen, for messages. Each result is one line without control
// characters.

#pragma once

#include <filesystem>
#include <string>

namespace quorate {

// As utf8::printable().
std::string display(const std::filesystem::path& path);

// One word of a command that somebody may paste into a shell. It is quoted only if necessary.
std::string shell_argument(const std::string& text);

}  // namespace quorate
