// The files in policy.d that `allow-login` and `replace-root` write. They are commented, and people
// may edit them. What was typed stays text in them; the policy's reader judges it.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/result.h"
#include "proto/policy/login_policy.h"
#include "proto/policy/sections.h"
#include "proto/policy/successor_policy.h"

namespace quorate::setup {

inline constexpr const char* login_path = "policy.d/login.toml";

// The certificates of a PEM file, and nothing else of it, such as a private key. Fails with `usage`
// if it has none.
Result<std::string> certificates_in(std::string_view pem, const std::string& file);

// "policy.d/replace-tls.toml". Fails with `usage` unless `root` is a name.
Result<std::string> successor_path(const std::string& root);

// Changes one key of a TOML file that people edit too. The other lines stay as they are.

// `text` with `key = value` at its top level, or without the key if there is no value. `value` is
// TOML. A new key follows `listen`, or else `version`. Fails with `configuration`, naming `file`,
// where the text is not TOML.
Result<std::string> with_top_key(std::string_view text, const std::string& file,
                                 std::string_view key, const std::optional<std::string>& value);

}  // namespace quorate::setup
