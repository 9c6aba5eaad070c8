#include "node/policy/pattern.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate::policy {
namespace {

struct PatternRow {
  const char* text;
  const char* pattern;
  bool fits;
};

TEST(Pattern, StarsStandForWhatThePageSays) {
  for (const PatternRow& row : {
           PatternRow{"octo/app", "octo/app", true},
           {"octo/app", "octo/ap", false},
           {"octo/app", "octo/appl", false},
           {"octo/app", "Octo/app", false},
           {"refs/tags/v1.2", "refs/tags/v*", true},
           {"refs/tags/v", "refs/tags/v*", true},
           {"refs/tags/v1/x", "refs/tags/v*", false},
           {"refs/tags/v1/x", "refs/tags/v**", true},
           {"refs/heads/v1", "refs/tags/v*", false},
           {"octo/app", "*/app", true},
           {"octo/app", "*", false},
           {"octo/app", "**", true},
           {"octo/app/x", "*/app", false},
           {"a/octo/app", "**/app", true},
           {"aXbXc", "a*X*c", true},
           {"aXb/Xc", "a*X*c", false},
           {"aXb/Xc", "a*X**c", true},
           {"", "*", true},
           {"", "", true},
           {"x", "", false},
           {"a?c", "a?c", true},
           {"abc", "a?c", false},
           {"abc", "a[b]c", false},
       }) {
    EXPECT_EQ(fits_pattern(row.text, row.pattern), row.fits) << row.text << " " << row.pattern;
  }
}

TEST(Pattern, TakesTimeByItsLengthOnly) {
  std::string stars;
  for (int i = 0; i < 80; ++i) stars += "*a*";
  EXPECT_FALSE(fits_pattern(std::string(4000, 'a'), stars + "b"));
}

}  // namespace
}  // namespace quorate::policy
