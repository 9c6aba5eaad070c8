// `nlohmann::json::parse()` is too lenient for input from a file or a peer. It accepts any depth,
// although it later copies, compares and writes values by recursion. Of a member that appears twice
// it keeps the last, where another reader might keep the first. `read_json()` refuses both while
// it builds the value, and script/lint-modules keeps the library's own parser away from such input.
//
// Signed payloads and envelopes are read in place by simdjson instead, under the same two rules.
// proto/statement/json_reader.h says why.

#pragma once

#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string_view>

#include "crypto/base/result.h"

namespace quorate {

struct JsonLimits {
  std::size_t max_depth = 64;         // objects and arrays within each other
  std::size_t max_values = SIZE_MAX;  // at all depths, including objects and arrays
  bool allows_nul = true;             // whether a string or a member's name may contain U+0000
};

// Parses one JSON value in UTF-8, which may follow a byte order mark. Error messages begin with
// `subject`, such as "the token's header". Fails with `too_large` beyond a limit on depth or
// values, and otherwise with `malformed`.
Result<nlohmann::json> read_json(std::string_view text, std::string_view subject,
                                 const JsonLimits& limits = {});

// Returns the value, or `null` if `read_json()` refuses the text. This is for callers that check
// the value's shape next, and have one message for every fault.
nlohmann::json json_or_null(std::string_view text);

}  // namespace quorate
