#include "platform/text/strings.h"

#include <gtest/gtest.h>

namespace quorate::spelling {
namespace {

const std::vector<std::string> commands = {"sign", "ssh-cert", "status", "root", "revoke"};

TEST(Nearest, FindsTheWordThatWasMeant) {
  EXPECT_EQ(nearest("sing", commands), "sign");
  EXPECT_EQ(nearest("sgn", commands), "sign");
  EXPECT_EQ(nearest("signn", commands), "sign");
  EXPECT_EQ(nearest("sogn", commands), "sign");
  EXPECT_EQ(nearest("sshcert", commands), "ssh-cert");
  EXPECT_EQ(nearest("stat", commands), "status");
}

TEST(Nearest, KnowsOptionsByTheirLettersAndNotTheirDashes) {
  EXPECT_EQ(nearest("-root", {"-o", "--output", "--root"}), "--root");
  EXPECT_EQ(nearest("--treshold", {"--threshold", "--members"}), "--threshold");
}

TEST(Nearest, GuessesNothingWhereNothingIsClose) {
  EXPECT_EQ(nearest("deploy", commands), "");
  EXPECT_EQ(nearest("", commands), "");
  EXPECT_EQ(nearest("--", {"-o", "--output"}), "");
  EXPECT_EQ(nearest("-x", {"-o", "--output"}), "");
  EXPECT_EQ(nearest("sign", {}), "");
}

}  // namespace
}  // namespace quorate::spelling
