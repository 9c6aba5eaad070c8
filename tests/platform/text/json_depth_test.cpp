#include "platform/text/json_depth.h"

#include <string>

#include <gtest/gtest.h>

namespace quorate {
namespace {

TEST(JsonDepth, SixtyFourLevelsPassAndMoreDoNot) {
  const std::string deepest = std::string(64, '[') + std::string(64, ']');
  EXPECT_EQ(unless_too_deep(deepest), deepest);
  EXPECT_EQ(unless_too_deep("{\"a\":" + deepest + "}"), "");
}

TEST(JsonDepth, BracketsInStringsNeitherOpenNorClose) {
  const std::string shallow = R"(["\")" + std::string(100, '[') + R"("])";
  EXPECT_EQ(unless_too_deep(shallow), shallow);
  std::string deep;
  for (int i = 0; i < 65; ++i) deep += R"(["]\\",)";
  EXPECT_EQ(unless_too_deep(deep), "");
}

}  // namespace
}  // namespace quorate
