#include "proto/statement/canonical_json.h"

#include <nlohmann/json.hpp>

#include "crypto/base/invariant.h"
#include "proto/statement/json_document.h"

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

// As nlohmann's own reader has it: what is not negative is unsigned.
Status copy_integer(std::int64_t value, json& out) {
  if (value > largest_integer || value < -largest_integer) {
    return fail(Code::malformed, "the JSON has an integer beyond 2^53-1");
  }
  out = value < 0 ? json(value) : json(static_cast<std::uint64_t>(value));
  return Done{};
}

std::size_t brackets_and_commas(std::size_t members) { return members == 0 ? 2 : members + 1; }

Status copy(const element& value, json& out, CanonicalForm& form) {
  switch (value.type()) {
    case element_type::OBJECT: {
      const simdjson::dom::object object = value.get_object().value();
      out = json::object();
      auto& members = out.get_ref<json::object_t&>();
      for (const auto& [name, member] : object) {
        if (!members.empty() && name <= members.rbegin()->first) form.has_same_order = false;
        form.size += name.size() + 3;  // quotes and colon
        QUORATE_CHECK(
            copy(member, members.emplace_hint(members.end(), name, nullptr)->second, form));
      }
      form.size += brackets_and_commas(members.size());
      return Done{};
    }
    case element_type::ARRAY: {
      const simdjson::dom::array list = value.get_array().value();
      out = json::array();
      for (const element one : list) QUORATE_CHECK(copy(one, out.emplace_back(), form));
      form.size += brackets_and_commas(out.size());
      return Done{};
    }
    case element_type::INT64:
      form.size += std::to_string(value.get_int64().value()).size();
      return copy_integer(value.get_int64().value(), out);
    case element_type::STRING:
      out = value.get_string().value();
      form.size += value.get_string().value().size() + 2;
      return Done{};
    case element_type::BOOL:
      out = value.get_bool().value();
      form.size += std::string_view(value.get_bool().value() ? "true" : "false").size();
      return Done{};
    case element_type::NULL_VALUE: form.size += std::string_view("null").size(); return Done{};
    case element_type::UINT64:  // beyond 2^63
    case element_type::DOUBLE: break;
  }
  return fail(Code::malformed, "the JSON has a number that is not an integer, or too large");
}

}  // namespace

Result<json> parse_canonical(ByteView text) {
  const std::string_view given = text_of(text);
  simdjson::dom::parser parser;
  QUORATE_TRY(const element whole, parse_json(parser, given));
  if (!whole.is_object()) return fail(Code::malformed, "the JSON is not an object");
  json value;
  CanonicalForm form;
  QUORATE_CHECK(copy(whole, value, form));
  // Without escapes, every other way to write the same members in the same order is longer. Writing the
  // value again costs a gateway more than reading it did.
  const bool is_canonical = given.find('\\') == given.npos
                                ? form.has_same_order && form.size == given.size()
                                : canonical(value) == given;
  if (!is_canonical) return fail(Code::malformed, "the JSON is not in its canonical form");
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
