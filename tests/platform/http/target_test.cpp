#include "platform/http/message.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate::http {
namespace {

TEST(Target, IsADecodedPathAndAQueryAsItCame) {
  const auto target = parse_target("/caf%C3%A9/a+b%20c?q=%2F&x=//..");
  ASSERT_TRUE(target);
  EXPECT_EQ(*target, (Target{"/caf\xc3\xa9/a+b c", "q=%2F&x=//.."}));
  EXPECT_EQ(parse_target("/")->path, "/");
  EXPECT_EQ(parse_target("/folder/")->path, "/folder/");
  EXPECT_EQ(parse_target("/100%25")->path, "/100%");
  EXPECT_EQ(parse_target("/a...b/..c")->path, "/a...b/..c");
}

// Each is /admin to some program that may stand behind a gateway, and something else to another.
TEST(Target, IsRefusedWhereTwoProgramsCouldReadItDifferently) {
  for (const std::string text : {"/public/../admin",
                                 "/public/..",
                                 "/./admin",
                                 "/public/%2e%2e/admin",
                                 "/public%2Fadmin",
                                 "//admin",
                                 "/public//admin",
                                 "/admin;x=1",
                                 "/public/..;/admin",
                                 "/admin%3Bx",
                                 "\\admin",
                                 "/public\\..\\admin",
                                 "/public%5Cadmin",
                                 "/%2561dmin",
                                 "/admin%00.png",
                                 "/admin%0A",
                                 "/%C0%AFadmin",
                                 "/%ED%A0%80",
                                 "/admin%",
                                 "/admin%2",
                                 "/admin%zz",
                                 "/admin#top",
                                 "/a b",
                                 "/caf\xc3\xa9",
                                 "admin",
                                 "",
                                 "*",
                                 "http://other.example/admin",
                                 "/admin?a b"}) {
    const auto target = parse_target(text);
    EXPECT_FALSE(target) << text;
    if (target) continue;
    EXPECT_EQ(target.error().code, Code::malformed) << text;
  }
}

// Whoever lets it through must ask what it would be with a slash, and there is no other surprise in
// it.
TEST(Target, KeepsAnEscapedSlashForThoseWhoAskForIt) {
  const auto kept = parse_target("/a%20b/c%2fd%2Fe?q", EscapedSlash::kept);
  ASSERT_TRUE(kept) << kept.error().message;
  EXPECT_EQ(*kept, (Target{"/a b/c%2Fd%2Fe", "q"}));
  for (const std::string text : {"/a%2F..%2Fadmin", "/a/..%2fadmin", "/a%2F%2Fb", "/a%252Fb",
                                 "/a%2F;b", "/a%2", "/a%2F%C0%AF"}) {
    EXPECT_FALSE(parse_target(text, EscapedSlash::kept)) << text;
  }
}

TEST(Target, HasALimit) {
  EXPECT_TRUE(parse_target("/" + std::string(target_limit - 1, 'a')));
  EXPECT_EQ(parse_target("/" + std::string(target_limit, 'a')).error().code, Code::too_large);
}

}  // namespace
}  // namespace quorate::http
