// JSON: `read_json()` agrees with the library and with simdjson, and a value has one canonical
// text.

#include <nlohmann/json.hpp>

#include "platform/text/read_json.h"
#include "proto/statement/canonical_json.h"
#include "proto/statement/json_reader.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

namespace {

// simdjson alone refuses a byte order mark, and integers that do not fit in 64 bits.
bool is_too_unusual_for_simdjson(std::string_view text) {
  std::size_t digits = 0;
  for (const char c : text) {
    digits = c >= '0' && c <= '9' ? digits + 1 : 0;
    if (digits >= 19) return true;
  }
  return text.starts_with("\xef\xbb\xbf");
}

void compare_json_readers(std::string_view text) {
  const auto value = read_json(text, "the input", {.max_depth = statement::json_depth_limit});
  if (value) {
    QUORATE_INVARIANT(value->dump() == nlohmann::json::parse(text, nullptr, false).dump());
  } else {
    refused(value.error(), {Code::malformed, Code::too_large});
  }
  if (is_too_unusual_for_simdjson(text)) return;
  simdjson::dom::parser parser;
  QUORATE_INVARIANT(value.has_value() == statement::parse_json(parser, text).has_value());
}

}  // namespace

void json(ByteView input) {
  compare_json_readers(text_of(input));
  const auto value = statement::parse_canonical(input);
  if (!value) return refused(value.error(), {Code::malformed, Code::too_large});
  QUORATE_INVARIANT(value->is_object());
  same(statement::canonical(*value), input);
}

}  // namespace quorate::fuzz
