#include "platform/text/read_json.h"

#include <string>

#include <gtest/gtest.h>

namespace quorate {
namespace {

using namespace std::string_literals;

std::string json_refusal(const std::string& text, const JsonLimits& limits = {}) {
  const Result<nlohmann::json> value = read_json(text, "the file", limits);
  return value ? "" : std::string(name(value.error().code)) + ": " + value.error().message;
}

TEST(ReadJson, BuildsWhatTheLibraryWouldBuild) {
  for (const std::string& text :
       {"null"s, "7"s, R"("a\u0000b")"s, "[]"s, "{}"s, " [[],[[1],2],{},3] "s,
        R"({"a":[1,-2,3.5,true,null,{"a":{"a":[]}}],"b":"\u00e4","":{}})"s,
        "[18446744073709551615,18446744073709551616,-9223372036854775808]"s,
        "\xef\xbb\xbf{\"saved\":\"on Windows\"}\r\n"s}) {
    const Result<nlohmann::json> value = read_json(text, "the file");
    ASSERT_TRUE(value) << text;
    EXPECT_EQ(value->dump(), nlohmann::json::parse(text).dump());
  }
}

TEST(ReadJson, AcceptsSixtyFourLevelsAndNoMore) {
  const std::string deepest = std::string(64, '[') + std::string(64, ']');
  EXPECT_EQ(json_refusal(deepest), "");
  EXPECT_EQ(json_refusal("{\"a\":" + deepest + "}"),
            "too_large: the file is nested more than 64 levels deep");
  EXPECT_EQ(json_refusal("[\"" + std::string(100, '[') + "\"]"), "");
  EXPECT_TRUE(json_or_null(std::string(1'000'000, '[')).is_null());
}

TEST(ReadJson, RefusesARepeatedMemberHoweverItIsSpelled) {
  EXPECT_EQ(json_refusal(R"([{"a":1},{"a":{"a":2}}])"), "");
  EXPECT_EQ(json_refusal(R"([{"x":{"a":1,"b":{},"\u0061":1}}])"),
            "malformed: the file has a member twice");
}

TEST(ReadJson, CountsContainersAsValues) {
  EXPECT_EQ(json_refusal(R"({"a":[1]})", {.max_values = 3}), "");
  EXPECT_EQ(json_refusal(R"({"a":[1,[]]})", {.max_values = 3}),
            "too_large: the file has more than 3 values");
}

TEST(ReadJson, RefusesAnEscapedNulOnlyOnRequest) {
  for (const std::string& text : {R"(["a\u0000"])"s, R"({"a\u0000":1})"s}) {
    EXPECT_EQ(json_refusal(text), "");
    EXPECT_EQ(json_refusal(text, {.allows_nul = false}),
              "malformed: the file has a NUL character in a string");
  }
}

TEST(ReadJson, RefusesAnythingAfterTheValue) {
  EXPECT_EQ(json_refusal("{} {}"), "malformed: the file is not JSON at byte 4");
  EXPECT_EQ(json_refusal("{}\0{}"s), "malformed: the file has a NUL byte");
  EXPECT_NE(json_refusal(""), "");
}

}  // namespace
}  // namespace quorate
