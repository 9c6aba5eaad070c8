// Changes one key of a TOML file that people edit too. The other lines stay as they are.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"

namespace quorate::setup {

// `["a", "b"]`
std::string toml_list(const std::vector<std::string>& texts);

// `text` with `key = value` at its top level, or without the key if there is no value. `value` is
// TOML. A new key follows `listen`, or else `version`. Fails with `configuration`, naming `file`,
// where the text is not TOML.
[[nodiscard]] Result<std::string> with_top_key(std::string_view text, const std::string& file,
                                               std::string_view key,
                                               const std::optional<std::string>& value);

}  // namespace quorate::setup
