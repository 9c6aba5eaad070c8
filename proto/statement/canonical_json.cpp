#include "proto/statement/canonical_json.h"

#include <nlohmann/json.hpp>

#include "crypto/base/invariant.h"
#include "proto/statement/json_reader.h"

namespace quorate::statement {
namespace {

using nlohmann::json;
using simdjson::dom::element;
using simdjson::dom::element_type;

// Beyond it programs that read numbers as doubles see another one.
constexpr std::int64_t largest_integer = (std::int64_t{1} << 53) - 1;

// What the canonical form would be, found without writing it.
struct CanonicalForm {
  std::size_t size = 0;  // if no character needs an escape
  bool has_same_order = true;
};

std::size_t brackets_and_commas(std::size_t members) { return members == 0 ? 2 : members + 1; }

Status measure(const element& value, CanonicalForm& form) {
  std::size_t members = 0;
  switch (value.type()) {
    case element_type::OBJECT: {
      const simdjson::dom::object object = value.get_object().value();
      std::string_view before;
      for (const auto& [name, member] : object) {
        if (members++ > 0 && name <= before) form.has_same_order = false;
        before = name;
        form.size += name.size() + 3;  // quotes and colon
        QUORATE_CHECK(measure(member, form));
      }
      form.size += brackets_and_commas(members);
      return Done{};
    }
    case element_type::ARRAY: {
      const simdjson::dom::array list = value.get_array().value();
      for (const element item : list) {
        ++members;
        QUORATE_CHECK(measure(item, form));
      }
      form.size += brackets_and_commas(members);
      return Done{};
    }
    case element_type::INT64: {
      const std::int64_t integer = value.get_int64().value();
      if (integer > largest_integer || integer < -largest_integer)
        return fail(Code::malformed,
                    "the payload's JSON has an integer beyond 2^53-1; whoever made it must correct "
                    "it, as editing breaks signatures");
      form.size += std::to_string(integer).size();
      return Done{};
    }
    case element_type::STRING: form.size += value.get_string().value().size() + 2; return Done{};
    case element_type::BOOL:
      form.size += std::string_view(value.get_bool().value() ? "true" : "false").size();
      return Done{};
    case element_type::NULL_VALUE: form.size += std::string_view("null").size(); return Done{};
    case element_type::UINT64:  // beyond 2^63
    case element_type::DOUBLE: break;
  }
  return fail(Code::malformed,
              "the payload's JSON has a number that is not an integer, or too large; whoever made "
              "it must correct it, as editing breaks signatures");
}

// Of a text that simdjson has accepted.
json tree_of(std::string_view text) { return json::parse(text, nullptr, false); }

}  // namespace

Result<element> parse_canonical(simdjson::dom::parser& parser, ByteView text) {
  const std::string_view input = text_of(text);
  QUORATE_TRY(const element whole, parse_json(parser, input));
  if (!whole.is_object())
    return fail(Code::malformed,
                "the payload's JSON is not an object: the payload is damaged, or its sender is "
                "faulty or malicious");
  CanonicalForm form;
  QUORATE_CHECK(measure(whole, form));
  // Without escapes, every other way to write the same members in the same order is longer. Writing
  // the value again costs a gateway more than reading it did.
  const bool has_escapes = input.find('\\') != input.npos;
  if (!form.has_same_order ||
      (has_escapes ? canonical(tree_of(input)) != input : form.size != input.size())) {
    return fail(Code::malformed,
                "the payload's JSON is not in its canonical form (sorted keys, no whitespace, no "
                "needless escapes); get an unedited copy, as reformatting breaks signatures");
  }
  return whole;
}

Result<json> parse_canonical(ByteView text) {
  simdjson::dom::parser parser;
  QUORATE_CHECK(parse_canonical(parser, text));
  json value = tree_of(text_of(text));
  if (!value.is_object())
    return fail(Code::malformed,
                "the payload's JSON is not an object: the payload is damaged, or its sender is "
                "faulty or malicious");
  return value;
}

std::string canonical(const json& value) {
  try {
    return value.dump();
  } catch (const json::exception&) {
    constexpr bool is_utf8 = false;
    QUORATE_INVARIANT(is_utf8);
  }
}

}  // namespace quorate::statement
