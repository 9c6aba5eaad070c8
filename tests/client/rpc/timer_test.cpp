#include "client/rpc/timer.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

namespace quorate::rpc {
namespace {

TEST(Timers, RingInTheOrderOfTheirTimesAndLeaveTheLoopWithoutWork) {
  boost::asio::io_context loop;
  std::string rung;
  Timer never(loop);
  Timer second(loop);
  Timer first(loop);
  never.after(std::chrono::milliseconds::max(), [&] { rung += 'n'; });
  first.after(std::chrono::hours(1), [&] { rung += 'x'; });
  first.after(std::chrono::milliseconds(1), [&] { rung += '1'; });
  second.after(std::chrono::milliseconds(2), [&] {
    rung += '2';
    never.cancel();
  });
  loop.run();
  EXPECT_EQ(rung, "12");
}

TEST(Timers, RingAfterAnEarlierOneWasCancelled) {
  boost::asio::io_context loop;
  std::string rung;
  Timer early(loop);
  Timer later(loop);
  early.after(std::chrono::milliseconds(0), [&] { rung += 'e'; });
  later.after(std::chrono::milliseconds(2), [&] { rung += 'l'; });
  early.cancel();
  loop.run();
  EXPECT_EQ(rung, "l");
}

TEST(Timers, MayBeDestroyedByACallbackWhenTheyAreDue) {
  boost::asio::io_context loop;
  std::string rung;
  auto one = std::make_unique<Timer>(loop);
  auto other = std::make_unique<Timer>(loop);
  one->soon([&] {
    one.reset();
    other.reset();
    rung += '1';
  });
  other->soon([&] { rung += '2'; });
  EXPECT_EQ(rung, "");
  loop.run();
  EXPECT_EQ(rung, "1");
}

}  // namespace
}  // namespace quorate::rpc
