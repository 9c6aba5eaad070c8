#include "platform/http/message.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace quorate::http {
namespace {

TEST(Fields, OfAFormAreTextsByName) {
  const auto fields = parse_form("a=1&b=two+words&c=%C3%A9%26&d&=e&");
  ASSERT_TRUE(fields);
  EXPECT_EQ(*fields,
            (Fields{{"a", "1"}, {"b", "two words"}, {"c", "\xc3\xa9&"}, {"d", ""}, {"", "e"}}));
}

TEST(Fields, AreRefusedWhereTwoReadersWouldTakeAnotherOneEach) {
  for (const char* text : {"a=1&a=2", "a=1&%61=2", "a=%", "a=%G0", "a=%00", "a=%FF"}) {
    const auto fields = parse_form(text);
    ASSERT_FALSE(fields) << text;
    EXPECT_EQ(fields.error().code, Code::malformed);
  }
}

RC_GTEST_PROP(Fields, AreDecodedAsTheyWereEncoded, (const std::string& text)) {
  const std::string encoded = percent_encode(text);
  RC_ASSERT(percent_decode(encoded).value() == text);
  RC_ASSERT(encoded.find_first_of("&=+; \n\"<") == std::string::npos);
}

TEST(Fields, OfACookieCountOnlyWhereThereIsOne) {
  Request request;
  EXPECT_EQ(cookie(request, "id"), std::nullopt);
  request.headers["cookie"] = "a=1; id=x=y; other-id=2";
  EXPECT_EQ(cookie(request, "id"), "x=y");
  EXPECT_EQ(cookie(request, "d"), std::nullopt);
  request.headers["cookie"] = "id=planted; id=ours";
  EXPECT_EQ(cookie(request, "id"), std::nullopt);
}

}  // namespace
}  // namespace quorate::http
