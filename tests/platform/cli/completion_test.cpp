#include "platform/cli/help.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/platform/cli/program.h"

namespace quorate::cli {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

const std::vector<std::string> a_file = {"a file"};

std::vector<std::string> offered(const std::vector<std::string>& words) {
  const auto candidates = complete(describe(Program().app), words);
  if (!candidates) return a_file;
  std::vector<std::string> out;
  for (const Candidate& candidate : *candidates) out.push_back(candidate.text);
  return out;
}

TEST(Completion, OffersCommandsAndThoseBelowThem) {
  EXPECT_THAT(offered({""}), ElementsAre("sign", "root"));
  EXPECT_THAT(offered({"s"}), ElementsAre("sign"));
  EXPECT_THAT(offered({"root", ""}), ElementsAre("list", "show"));
  EXPECT_THAT(offered({"x"}), IsEmpty());
}

TEST(Completion, OffersOptionsOfTheCommandThatWasNamed) {
  EXPECT_THAT(offered({"sign", "--f"}), ElementsAre("--format", "--force"));
  EXPECT_THAT(offered({"sign", "--root", "files", "--no"}), ElementsAre("--nodes"));
  EXPECT_THAT(offered({"--v"}), ElementsAre("--version"));
  EXPECT_THAT(offered({"root", "list", ""}), Contains("--help"));
}

TEST(Completion, OffersTheValuesThatAnOptionTakes) {
  EXPECT_THAT(offered({"sign", "--format", ""}), ElementsAre("json", "ssh"));
  EXPECT_THAT(offered({"sign", "--format", "j"}), ElementsAre("json"));
  EXPECT_THAT(offered({"sign", "--format=j"}), ElementsAre("--format=json"));
  EXPECT_THAT(offered({"sign", "--format", "=", "j"}), ElementsAre("json"));
  EXPECT_THAT(offered({"sign", "--format", "="}), ElementsAre("json", "ssh"));
}

TEST(Completion, LeavesFilesToTheShell) {
  EXPECT_EQ(offered({"sign", ""}), a_file);
  EXPECT_EQ(offered({"sign", "--force", "no"}), a_file);
  EXPECT_EQ(offered({"sign", "--root", ""}), a_file);
  EXPECT_EQ(offered({"sign", "--root=fi"}), a_file);
  // The value of an option is no command, though it is called like one.
  EXPECT_EQ(offered({"sign", "--root", "root", ""}), a_file);
}

}  // namespace
}  // namespace quorate::cli
