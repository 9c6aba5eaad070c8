#include "platform/cli/parse.h"

#include <gtest/gtest.h>

#include "tests/platform/cli/program.h"

namespace quorate::cli {
namespace {

struct Said {
  std::optional<int> exit;
  std::string out;
  std::string complaints;
};

Said say(std::vector<const char*> words) {
  Program program;
  words.insert(words.begin(), "tool");
  ::testing::internal::CaptureStdout();
  ::testing::internal::CaptureStderr();
  const auto exit = parse_or_explain(program.app, static_cast<int>(words.size()), words.data());
  return {exit, ::testing::internal::GetCapturedStdout(), ::testing::internal::GetCapturedStderr()};
}

TEST(Parse, LeavesALineThatIsRightToTheProgram) {
  const Said said = say({"sign", "--root", "files", "note.txt"});
  EXPECT_EQ(said.exit, std::nullopt);
  EXPECT_EQ(said.out + said.complaints, "");
}

TEST(Parse, AnswersHelpAndVersionOnStandardOutput) {
  EXPECT_EQ(say({"--version"}).exit, 0);
  EXPECT_EQ(say({"--version"}).out, "1.2\n");
  const Said said = say({"sign", "--help"});
  EXPECT_EQ(said.exit, 0);
  EXPECT_NE(said.out.find("Usage: tool sign"), std::string::npos) << said.out;
}

TEST(Parse, PrintsTheHelpWhereACommandIsMissing) {
  const Said said = say({});
  EXPECT_EQ(said.exit, 2);
  EXPECT_EQ(said.out, "");
  EXPECT_EQ(said.complaints, say({"--help"}).out);
  EXPECT_EQ(say({"root"}).exit, 2);
  EXPECT_EQ(say({"root"}).complaints, say({"root", "--help"}).out);
}

TEST(Parse, NamesWhatAMistypedWordMayHaveMeant) {
  struct Row {
    std::vector<const char*> words;
    const char* complaint;
  };
  const std::vector<Row> rows = {
      {{"sing"}, "tool: `tool` has no command 'sing'; did you mean `sign`?\n"},
      {{"sing", "--root", "files", "a"}, "`tool` has no command 'sing'; did you mean `sign`?\n"},
      {{"root", "lits"}, "tool: `tool root` has no command 'lits'; did you mean `list`?\n"},
      {{"sign", "--rooot", "files", "a"},
       "`tool sign` has no option --rooot; did you mean `--root`?"},
      {{"sign", "--rooot=files", "a"}, "`tool sign` has no option --rooot; did you mean `--root`?"},
      {{"sign", "--root", "x", "a", "--forse"}, "no option --forse; did you mean `--force`?"},
      {{"--force", "sign", "--root", "x", "a"}, "--force must come after the command\n"},
      {{"deploy"}, "`tool` has no command 'deploy'\n"},
      {{"sign", "--root", "files", "a", "b"}, "`tool sign` does not take 'b'\n"},
      {{"sign", "--root", "files"}, "tool: FILE is required\n"},
      {{"sign", "--root", "files", "a", "--format", "yaml"}, "--format: yaml not in {json,ssh}"}};
  for (const Row& row : rows) {
    const Said said = say(row.words);
    EXPECT_EQ(said.exit, 2) << row.complaint;
    EXPECT_EQ(said.out, "") << row.complaint;
    EXPECT_NE(said.complaints.find(row.complaint), std::string::npos) << said.complaints;
    EXPECT_NE(said.complaints.find("\n  next: `tool "), std::string::npos) << said.complaints;
  }
}

TEST(Parse, AnswersShellsThatComplete) {
  EXPECT_EQ(say({"--complete", "si"}).out, "sign\tSign a file\n");
  EXPECT_EQ(say({"--complete", "si"}).exit, 0);
  EXPECT_EQ(say({"--complete", "sign", ""}).exit, 1);
}

TEST(Parse, WritesItsManPage) {
  const Said said = say({"--man-page", "2026-01-31"});
  EXPECT_EQ(said.exit, 0);
  EXPECT_TRUE(said.out.starts_with(".TH TOOL 1 2026-01-31 \"Quorate 1.2\"")) << said.out;
}

}  // namespace
}  // namespace quorate::cli
