#include "platform/text/strings.h"

#include <gtest/gtest.h>

namespace quorate::text {
namespace {

const std::vector<std::string> commands = {"sign", "ssh-cert", "status", "root", "revoke"};

TEST(Nearest, FindsTheWordThatWasMeant) {
  EXPECT_EQ(nearest_spelling("sing", commands), "sign");
  EXPECT_EQ(nearest_spelling("sgn", commands), "sign");
  EXPECT_EQ(nearest_spelling("signn", commands), "sign");
  EXPECT_EQ(nearest_spelling("sogn", commands), "sign");
  EXPECT_EQ(nearest_spelling("sshcert", commands), "ssh-cert");
  EXPECT_EQ(nearest_spelling("stat", commands), "status");
}

TEST(Nearest, KnowsOptionsByTheirLettersAndNotTheirDashes) {
  EXPECT_EQ(nearest_spelling("-root", {"-o", "--output", "--root"}), "--root");
  EXPECT_EQ(nearest_spelling("--treshold", {"--threshold", "--members"}), "--threshold");
}

TEST(Nearest, GuessesNothingWhereNothingIsClose) {
  EXPECT_EQ(nearest_spelling("deploy", commands), "");
  EXPECT_EQ(nearest_spelling("", commands), "");
  EXPECT_EQ(nearest_spelling("--", {"-o", "--output"}), "");
  EXPECT_EQ(nearest_spelling("-x", {"-o", "--output"}), "");
  EXPECT_EQ(nearest_spelling("sign", {}), "");
}

}  // namespace
}  // namespace quorate::text
