#include "client/operations/base/error.h"

#include <gtest/gtest.h>

namespace quorate::operations {
namespace {

CommandError root_not_found() {
  return {Exit::too_few,
          Code::unknown_root,
          "no such root",
          "list them",
          {{"alpha", Code::not_pinned, ""}}};
}

TEST(ANewcomersError, SaysFirstThatTheNodesDoNotKnowTheComputer) {
  const CommandError shown = for_newcomer(root_not_found(), {{"alpha", "bravo"}});
  EXPECT_EQ(shown.what, "the nodes don't know this computer yet");
  EXPECT_EQ(shown.next,
            "send their operators the card that `quorate join NAME` prints. If you had access "
            "before, ask whether you were dismissed");
  EXPECT_EQ(shown.code.text(), "unknown_root");
}

TEST(ANewcomersError, StaysWhereOtherNodesKnowTheComputer) {
  const CommandError shown = for_newcomer(root_not_found(), {{"alpha"}, true});
  EXPECT_EQ(shown.what, "no such root");
  EXPECT_TRUE(shown.next.starts_with("alpha does not know this computer")) << shown.next;
  EXPECT_TRUE(shown.next.ends_with("list them")) << shown.next;
}

TEST(ANewcomersError, BeginsWithTheOperatorsWhoHaveYetToAdmitThem) {
  EXPECT_EQ(for_newcomer(root_not_found(), {{"bravo", "charlie"}, true}).what,
            "bravo, charlie don't know this computer yet; no such root");
}

TEST(ANewcomersError, OfAnotherCauseIsLeftAlone) {
  EXPECT_EQ(for_newcomer(usage("no such file").value(), {{"alpha", "bravo"}}).what, "no such file");
  EXPECT_EQ(for_newcomer(root_not_found(), {}).what, "no such root");
}

}  // namespace
}  // namespace quorate::operations
