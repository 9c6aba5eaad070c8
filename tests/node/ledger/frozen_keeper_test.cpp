// A replica that stands still between two calls of the file system, while another takes the lock.

#include "tests/node/ledger/two_replicas.h"

namespace quorate::ledger {
namespace {

using testing::OneReplica;
using testing::TwoReplicas;

// It freezes at that call of the file system, and loses the lock. False: it makes fewer.
bool freeze_the_keeper(int call, bool is_replaced) {
  TwoReplicas node;
  testing::live_days(node.a.node, 40);
  const auto keep = [](OneReplica& keeper) -> Status {
    QUORATE_CHECK(keeper.turn().archive_before(40));
    return keeper.age_out_before(24);
  };
  int calls = 0;
  node.a.line.files.before_call = [&] {
    if (calls++ != call) return;
    node.a.line.is_lost = true;
    EXPECT_TRUE(node.b.turn().erase_before(28));
    if (is_replaced) {
      EXPECT_TRUE(keep(node.b));
    }
  };
  const Status kept = keep(node.a);
  if (calls <= call) {
    EXPECT_TRUE(kept);
    return false;
  }
  expect_whole_and_erased(node);

  EXPECT_TRUE(keep(node.a));
  expect_whole_and_erased(node);
  EXPECT_EQ(archived_names(node), (std::vector<std::string>{"0.leaves", "1.leaves", "1.texts"}));
  return true;
}

TEST(FrozenKeeper, NeitherDamagesTheArchiveNorBringsTextsBackWhenItWakes) {
  for (const bool is_replaced : {false, true}) {
    int call = 0;
    for (;; ++call) {
      SCOPED_TRACE("frozen at call " + std::to_string(call) + (is_replaced ? ", replaced" : ""));
      if (!freeze_the_keeper(call, is_replaced) || HasFailure()) break;
    }
    EXPECT_GT(call, 15);
  }
}

}  // namespace
}  // namespace quorate::ledger
