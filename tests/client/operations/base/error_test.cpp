#include "client/operations/base/error.h"

#include <gtest/gtest.h>

namespace quorate::operations {
namespace {

TEST(NodeOutcomes, SayWhetherANodeThatAnsweredHasApproved) {
  NodeOutcome node{"alpha", signing::SignerStatus::answered, ""};
  EXPECT_EQ(formatted(node), "is up, but can't change the outcome");
  ledger::Verdict verdict{};
  verdict.decision = ledger::Decision::approve;
  ledger::Record written{};
  written.body = verdict;
  node.verdict = signing::ReportedVerdict{{}, written, {}, ""};
  EXPECT_EQ(formatted(node), "approved");
}

}  // namespace
}  // namespace quorate::operations
