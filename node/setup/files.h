// Which files of a node's directory are read. Inside node/setup only.

#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "node/setup/folder.h"

namespace quorate::folder {

inline constexpr const char* config_file = "node.toml";
inline constexpr const char* policy_file = "policy.toml";
inline constexpr const char* policy_folder = "policy.d/";

// Whether the path is FOLDER/NAME.toml, where NAME is not hidden. `folder` ends with a slash.
bool is_drop_in(std::string_view path, std::string_view folder);

// Fails with `configuration`, also for a pipe and above the limit.
[[nodiscard]] Result<std::string> read_limited(const std::filesystem::path& file,
                                               std::size_t limit);

// policy.toml and the drop-ins, as far as they exist. Files that `trial` names are not read.
[[nodiscard]] Result<Texts> read_policy_texts(const std::filesystem::path& directory,
                                              const Changes& trial,
                                              std::vector<std::string>& warnings);

}  // namespace quorate::folder
