// Against a library that shares no line with it: both take the same texts, and see the same in
// them.

#include "proto/statement/json_reader.h"

#include <algorithm>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>
#include <nlohmann/json.hpp>

#include "proto/statement/canonical_json.h"
#include "tests/proto/statement/vectors.h"

namespace quorate::statement {
namespace {

using nlohmann::json;
using simdjson::dom::element;

// What a text may be made of, sound and not: escapes, letters of every length, halves of them.
std::string any_of(const std::vector<std::string>& pieces) {
  std::string out;
  for (const std::string& piece :
       *rc::gen::container<std::vector<std::string>>(rc::gen::elementOf(pieces))) {
    out += piece;
  }
  return out;
}

std::string any_text() {
  static const std::vector<std::string> pieces = {
      "a",    "plain", "/",       " ",       "\x7f",    "\\n",          "\\\"",
      "\\\\", "\\/",   "\\u0001", "\\u001f", "\\u001F", "\\u0041",      "\\ud83d\\ude00",
      "é",    "€",     "😀",      "\\u00e9", "\\t",     "\\u000a",      "\\u0000",
      "é",    "日本",  "a",       "b",       "c",       "\xed\x9f\xbf", "\xf4\x8f\xbf\xbf"};
  static const std::vector<std::string> wrong = {"\"",
                                                 "\\",
                                                 "\n",
                                                 "\\x",
                                                 "\\u12",
                                                 "\\ud83d",
                                                 "\\ude00",
                                                 "\\ud83d\\u0041",
                                                 "\xc0\x80",
                                                 "\xe0\x80\x80",
                                                 "\xed\xa0\x80",
                                                 "\xf0\x80\x80\x80",
                                                 "\xf4\x90\x80\x80",
                                                 "\xf5",
                                                 "\x80",
                                                 "\xc3",
                                                 "\xe2\x82",
                                                 "\xff",
                                                 "\\u-001"};
  std::string out = "\"" + any_of(pieces);
  if (*rc::gen::inRange(0, 3) == 0) out += *rc::gen::elementOf(wrong) + any_of(pieces);
  return out + "\"";
}

std::string any_structure() {
  return any_of({"{",    "}",     "[",    "]",  ",",  ":",     "\"a\"", "\"a\":", "\"b\":",
                 "[]",   "{}",    "1",    "-1", "0",  "-",     ".5",    "e1,",    "E+2]",
                 "true", "false", "null", " ",  "\n", "[1,2]", "\"\""});
}

// What the other library makes of it; none where it is no JSON.
std::optional<json> by_nlohmann(const std::string& text) {
  json value = json::parse(text, nullptr, false);
  return value.is_discarded() ? std::nullopt : std::optional(std::move(value));
}

// Numbers have none that are no integers, or that not every reader can hold.
bool has_canonical_form(const json& value) {
  constexpr std::int64_t limit = (std::int64_t{1} << 53) - 1;
  if (value.is_number_float()) return false;
  if (value.is_number_unsigned()) return value.get<std::uint64_t>() <= limit;
  if (value.is_number_integer()) return value.get<std::int64_t>() >= -limit;
  return !value.is_structured() || std::all_of(value.begin(), value.end(), has_canonical_form);
}

std::optional<Code> code_of_parsed(std::string_view text) {
  simdjson::dom::parser parser;
  return code_of(parse_json(parser, text));
}

RC_GTEST_PROP(JsonDocument, HasTheTextsThatNlohmannReads, ()) {
  const std::string written = any_text();
  simdjson::dom::parser parser;
  const auto read = parse_json(parser, written);
  const auto expected = by_nlohmann(written);
  RC_ASSERT(read.has_value() == expected.has_value());
  if (read) RC_ASSERT(json(read->get_string().value()) == *expected);
}

RC_GTEST_PROP(JsonDocument, IsWhatNlohmannTakesForJson, ()) {
  // Most that is put together at random is no JSON, but what stands between brackets often is.
  const std::string written = *rc::gen::element<std::string>("", "[", "{\"x\":") + any_structure() +
                              *rc::gen::element<std::string>("", "]", "}");
  const bool is_read = !code_of_parsed(written);
  const auto expected = by_nlohmann(written);
  RC_CLASSIFY(expected.has_value());
  // nlohmann takes the last of two members with one name.
  const auto is_twice = [&](std::string_view name) {
    return written.find(name) != written.rfind(name);
  };
  if (!is_read && (is_twice("\"a\":") || is_twice("\"b\":"))) return;
  RC_ASSERT(is_read == expected.has_value());
}

RC_GTEST_PROP(CanonicalJson, IsWhatNlohmannWritesAgain, ()) {
  const std::string written =
      "{" + any_text() + ":" + any_text() + ",\"z\":" + any_structure() + "}";
  const std::string simple = "{\"a\":" + any_text() + "}";
  for (const std::string& text : {written, simple}) {
    const auto expected = by_nlohmann(text);
    const bool is_canonical = expected && has_canonical_form(*expected) && expected->dump() == text;
    const auto read = parse_canonical(bytes_of(text));
    RC_CLASSIFY(is_canonical);
    RC_ASSERT(read.has_value() == is_canonical);
    if (read) RC_ASSERT(*read == *expected);
  }
}

TEST(JsonDocument, HasNoMemberTwiceHoweverItIsWritten) {
  EXPECT_FALSE(code_of_parsed(R"( {"a":1,"b":{"a":1},"c":[{"a":1},{"a":1}]} )"));
  for (const char* text :
       {R"({"a":1,"a":2})", R"({"a":1,"b":2,"\u0061":3})", R"([1,{"b":{"a":1,"a":1}}])"}) {
    EXPECT_EQ(code_of_parsed(text), Code::malformed) << text;
  }
}

TEST(JsonDocument, HasNothingBeforeOrAfterIt) {
  const std::string good = R"({"a":1})";
  EXPECT_FALSE(code_of_parsed(" \t\r\n" + good + " \t\r\n"));
  for (const std::string& text :
       {std::string(), std::string(" "), "\xef\xbb\xbf" + good, good + "{}", good + ",", good + "1",
        good + std::string(1, '\0'), std::string(1, '\0') + good, "\f" + good, good + "\v"}) {
    EXPECT_EQ(code_of_parsed(text), Code::malformed) << text;
  }
}

TEST(JsonDocument, IsNestedSixteenDeepAtMost) {
  const auto nested = [](std::size_t depth, const std::string& inside) {
    return std::string(depth, '[') + inside + std::string(depth, ']');
  };
  for (const char* inside : {"", "1", "[],[]"}) {
    const std::size_t of_its_own = *inside == '[' ? 1 : 0;
    EXPECT_FALSE(code_of_parsed(nested(json_depth_limit - of_its_own, inside)));
    EXPECT_EQ(code_of_parsed(nested(json_depth_limit - of_its_own + 1, inside)), Code::too_large);
  }
  EXPECT_EQ(code_of_parsed(nested(400'000, "")), Code::too_large);
}

}  // namespace
}  // namespace quorate::statement
