#include <gtest/gtest.h>
#include <latch>

#include "node/server/worker.h"

namespace quorate::server {

namespace {

TEST(BatchThreads, EachOfABatchIsDoneOnceAndSlicesRunAtTheSameTime) {
  BatchThreads threads(3);
  for (std::size_t count = 0; count < 40; ++count) {
    std::vector<int> done(count);
    threads.spread(count, [&](std::size_t begin, std::size_t end) {
      for (std::size_t i = begin; i < end; ++i) ++done[i];
    });
    EXPECT_EQ(done, std::vector<int>(count, 1));
  }
  std::latch together(3);
  threads.spread(100, [&](std::size_t, std::size_t) { together.arrive_and_wait(); });
}

}  // namespace

}  // namespace quorate::server
