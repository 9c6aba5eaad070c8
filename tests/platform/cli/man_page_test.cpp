#include "platform/cli/help.h"

#include <gtest/gtest.h>

#include "tests/platform/cli/program.h"

namespace quorate::cli {
namespace {

TEST(ManPage, SaysWhatHelpSays) {
  const std::string page = man_page(describe(Program().app), {"1.2", "2026-01-31"});
  const std::vector<std::string> parts = {
      ".SH NAME\ntool \\- Signs things\n",
      ".SH SYNOPSIS\n\\fBtool\\fR [\\fIOPTION\\fR...] \\fICOMMAND\\fR\n",
      ".SS tool sign\n\\fBtool sign\\fR \\fB\\-\\-root\\fR \\fINAME\\fR [\\fIOPTION\\fR...] "
      "\\fIFILE\\fR\n.PP\nSign a file.\n",
      ".TP\n\\fB\\-\\-format\\fR \\fIFORMAT\\fR\nhow it is written. One of: json, ssh. Default: "
      "ssh.\n",
      ".TP\n\\fB\\-n\\fR, \\fB\\-\\-nodes\\fR \\fIN\\fR\nhow many. Range: 2 \\- 26.\n",
      ".SS tool root list\n",
      ".SH NOTES\nExample:\n.EX\n  tool sign FILE\n.EE\n.PP\nExit codes: 0 done; 2 "
      "usage.\n"};
  for (const std::string& part : parts) {
    EXPECT_NE(page.find(part), std::string::npos) << part << "\nis not in\n" << page;
  }
}

TEST(ManPage, LeavesNothingToRoffThatIsText) {
  const std::string page = man_page(describe(Program().app), {"1.2", "2026-01-31"});
  EXPECT_NE(page.find("\nIt\\(aqs \\e what \\(gasign\\(ga does.\n"), std::string::npos) << page;
  EXPECT_NE(page.find("\n  .tool sign \\-\\-root files \\(aqa b\\(aq\n"), std::string::npos)
      << page;
}

}  // namespace
}  // namespace quorate::cli
