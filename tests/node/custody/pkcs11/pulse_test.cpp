#include "node/custody/pkcs11/engine.h"

#include <gtest/gtest.h>

namespace quorate::custody::pkcs11 {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Heartbeat::Time noon{std::chrono::hours(12)};

TEST(Heartbeat, IsSilentOnlyWhileSomebodyWaitsAndNobodyWasAnswered) {
  Heartbeat pulse;
  EXPECT_EQ(pulse.silence(noon), seconds(0));
  pulse.begin(noon);
  pulse.begin(noon + seconds(1));
  EXPECT_EQ(pulse.silence(noon + seconds(3)), seconds(3));
  pulse.end(noon, noon + seconds(3));
  EXPECT_EQ(pulse.silence(noon + seconds(4)), seconds(1));
  pulse.give_up(noon + seconds(1));
  EXPECT_EQ(pulse.silence(noon + seconds(9)), seconds(0));
}

TEST(Heartbeat, NotesASlowTokenAfterItsSecondCallAndForgetsIt) {
  Heartbeat pulse;
  Heartbeat::Time now = noon;
  const auto call = [&](milliseconds took) {
    pulse.begin(now);
    pulse.end(now, now + took);
    now += took;
  };
  call(milliseconds(100));
  EXPECT_EQ(pulse.note(), "");
  call(seconds(2));
  EXPECT_EQ(pulse.note(), "slow: it takes 1.0 s for an operation");
  for (int i = 0; i < 3; ++i) call(milliseconds(1));
  EXPECT_EQ(pulse.note(), "");
}

}  // namespace
}  // namespace quorate::custody::pkcs11
