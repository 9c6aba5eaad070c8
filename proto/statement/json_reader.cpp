#include "proto/statement/json_reader.h"

#include <algorithm>
#include <vector>

#include "platform/text/utf8.h"
#include "proto/encoding/layout.h"

namespace quorate::statement {

using simdjson::dom::element;

namespace {

Unexpected<Error> too_deep() { return fail(Code::too_large, "the JSON is nested too deeply"); }

// simdjson accepts a repeated member, and an empty container one level beyond its depth limit.
Status check(const element& value, std::size_t levels_left) {
  if (simdjson::dom::array list; !value.get(list)) {
    if (levels_left == 0) return too_deep();
    for (const element item : list) QUORATE_CHECK(check(item, levels_left - 1));
  }
  if (simdjson::dom::object object; !value.get(object)) {
    if (levels_left == 0) return too_deep();
    std::vector<std::string_view> names;
    names.reserve(object.size());
    for (const auto& [name, member] : object) {
      names.push_back(name);
      QUORATE_CHECK(check(member, levels_left - 1));
    }
    std::ranges::sort(names);
    if (std::ranges::adjacent_find(names) != names.end()) {
      return fail(Code::malformed, "a JSON object has the same key twice");
    }
  }
  return Done{};
}

}  // namespace

Result<element> parse_json(simdjson::dom::parser& parser, std::string_view text,
                           std::size_t max_depth) {
  if (text.empty())
    return fail(Code::malformed,
                "the JSON text of the envelope, signature file or signed payload is empty; get it "
                "again from whoever made it");  // perhaps a null pointer
  // Only newer versions of simdjson skip the mark, and all nodes must judge a text alike.
  if (text::without_bom(text).size() != text.size())
    return fail(Code::malformed, "the JSON begins with a byte-order mark");
  element value;
  // The library's own limit is there so that its work ends early; check() has the exact one.
  simdjson::error_code error = parser.allocate(text.size(), max_depth + 1);
  if (!error) error = parser.parse(text.data(), text.size()).get(value);
  if (error == simdjson::DEPTH_ERROR) return too_deep();
  if (error) return fail(Code::malformed, std::string("JSON: ") + simdjson::error_message(error));
  QUORATE_CHECK(check(value, max_depth));
  return value;
}

Result<JsonFields> JsonFields::of(element value, std::string_view subject) {
  if (!value.is_object()) return fail(Code::malformed, std::string(subject) + " is not an object");
  return JsonFields(value.get_object().value(), subject);
}

Unexpected<Error> JsonFields::wrong(std::string_view field, std::string_view reason) const {
  return fail(Code::malformed, what_ + "." + std::string(field) + " " + std::string(reason));
}

Result<element> JsonFields::take(const char* field) {
  element found;
  if (object_.at_key(field).get(found) != simdjson::SUCCESS) return wrong(field, "is missing");
  ++taken_;
  return found;
}

Result<std::string> JsonFields::text(const char* field) {
  QUORATE_TRY(const element value, take(field));
  if (!value.is_string()) return wrong(field, "must be a string");
  return std::string(value.get_string().value());
}

Result<std::optional<std::string>> JsonFields::text_if_present(const char* field) {
  if (!has(field)) return std::optional<std::string>();
  QUORATE_TRY(std::string value, text(field));
  return std::optional<std::string>(std::move(value));
}

Result<std::uint64_t> JsonFields::number(const char* field) {
  QUORATE_TRY(const element value, take(field));
  if (!value.is_uint64()) return wrong(field, "must be an integer that is not negative");
  return value.get_uint64().value();
}

Result<std::string> JsonFields::lower_hex(std::size_t digits, const char* field) {
  QUORATE_TRY(std::string value, text(field));
  const bool is_hex = std::ranges::all_of(
      value, [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); });
  if (value.size() != digits || !is_hex) {
    return wrong(field, "must be " + std::to_string(digits) + " hex digits in lower case");
  }
  return value;
}

Result<std::string> JsonFields::name(const char* field) {
  QUORATE_TRY(std::string value, text(field));
  if (!encoding::is_name(value)) return wrong(field, "must be a name of a-z, 0-9 and -");
  return value;
}

Result<JsonFields> JsonFields::object(const char* field) {
  QUORATE_TRY(const element value, take(field));
  return of(value, what_ + "." + field);
}

Result<simdjson::dom::array> JsonFields::array(const char* field) {
  QUORATE_TRY(const element value, take(field));
  if (!value.is_array()) return wrong(field, "must be a list");
  return value.get_array().value();
}

Status JsonFields::version() {
  QUORATE_TRY(const std::uint64_t version, number("v"));
  if (version != 1) return wrong("v", "must be 1");
  return quorate::Done{};
}

Status JsonFields::finish() const {
  if (taken_ != object_.size()) return fail(Code::malformed, what_ + " has an unknown field");
  return Done{};
}

}  // namespace quorate::statement
