#include "proto/statement/json_document.h"

#include <algorithm>
#include <string>
#include <vector>

namespace quorate::statement {
namespace {

using simdjson::dom::element;

Unexpected<Error> too_deep() { return fail(Code::too_large, "the JSON is nested too deeply"); }

// What the library does not mind: a member twice, and something empty on one level too many.
Status check(const element& value, std::size_t depth) {
  if (simdjson::dom::array list; !value.get(list)) {
    if (depth == json_depth_limit) return too_deep();
    for (const element one : list) QUORATE_CHECK(check(one, depth + 1));
  }
  if (simdjson::dom::object object; !value.get(object)) {
    if (depth == json_depth_limit) return too_deep();
    std::vector<std::string_view> names;
    names.reserve(object.size());
    for (const auto& [name, member] : object) {
      names.push_back(name);
      QUORATE_CHECK(check(member, depth + 1));
    }
    std::ranges::sort(names);
    if (std::ranges::adjacent_find(names) != names.end()) {
      return fail(Code::malformed, "the JSON has a member twice");
    }
  }
  return Done{};
}

}  // namespace

Result<element> parse_json(simdjson::dom::parser& parser, std::string_view text) {
  if (text.empty()) return fail(Code::malformed, "there is no JSON");  // perhaps a null pointer
  element value;
  // The library's own limit is there so that its work ends early; check() has the exact one.
  simdjson::error_code error = parser.allocate(text.size(), json_depth_limit + 1);
  if (!error) error = parser.parse(text.data(), text.size()).get(value);
  if (error == simdjson::DEPTH_ERROR) return too_deep();
  if (error) return fail(Code::malformed, std::string("JSON: ") + simdjson::error_message(error));
  QUORATE_CHECK(check(value, 0));
  return value;
}

}  // namespace quorate::statement
