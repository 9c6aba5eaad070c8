#include "platform/text/utf8.h"

#include <gmock/gmock.h>

#include "tests/support/result.h"

namespace quorate::text {
namespace {

using ::testing::HasSubstr;

TEST(Saved, TextIsTidiedToItsLinesAndBlanks) {
  EXPECT_EQ(tidied("\xef\xbb\xbf"
                   "a\tb\r\nc\rd\n")
                .value(),
            "a b\nc\nd\n");
  EXPECT_EQ(tidied("a\xc2\xa0z\xe2\x80\xafy").value(), "a z y");
  EXPECT_EQ(tidied("a\xe2\x80\x8b\xc2\xad\xe2\x81\xa0z").value(), "az");
  EXPECT_EQ(tidied("").value(), "");
}

TEST(Saved, OtherCharactersStayAsTheyAre) {
  for (const std::string text :
       {"caf\xc3\xa9 \xe2\x82\xac \xf0\x9f\x94\x91", "\xc2", "\xff", "\x1b"}) {
    EXPECT_EQ(tidied(text).value(), text);
  }
}

TEST(Saved, Utf16IsNamed) {
  for (const std::string& text :
       {std::string("\xff\xfe"
                    "a\0",
                    4),
        std::string("\xfe\xff\0a", 4), std::string("a\0b\0", 4), std::string("\0a\0b", 4)}) {
    const Result<std::string> out = tidied(text);
    ASSERT_THAT(out, FailsWith(Code::malformed));
    EXPECT_THAT(out.error().message, HasSubstr("UTF-16"));
  }
}

TEST(Saved, OnlyAMarkInFrontIsTakenAway) {
  EXPECT_EQ(without_bom("\xef\xbb\xbf"
                        "a"),
            "a");
  EXPECT_EQ(without_bom("a\xef\xbb\xbf"), "a\xef\xbb\xbf");
}

}  // namespace
}  // namespace quorate::text
