#include <gmock/gmock.h>

#include "node/server/log_messages.h"

namespace quorate::node {
namespace {

ed25519::Point a_client(std::uint8_t number) {
  SecretBytes<32> seed;
  std::ranges::fill(seed.writable(), number);
  return ed25519::SigningKey(seed).public_key();
}

Now at_seconds(std::uint64_t wall_s, std::int64_t running_s) {
  return {wall_s * 1000, {running_s * 1000, 0}};
}

TEST(ClientClocks, WarnWhileMostClientsDifferAndNotOnceTheClockIsSet) {
  constexpr std::uint64_t true_s = 1'767'268'800;
  ClientClocks clocks;
  EXPECT_FALSE(clocks.fault(at_seconds(true_s + 7200, 0)));
  clocks.hear(a_client(1), true_s, at_seconds(true_s + 7200, 0));
  EXPECT_THAT(clocks.fault(at_seconds(true_s + 7500, 300)).value().message,
              ::testing::HasSubstr("2 h ahead"));
  EXPECT_FALSE(clocks.fault(at_seconds(true_s + 300, 300)));
  EXPECT_FALSE(clocks.fault(at_seconds(true_s + 7801, 601))) << "that was long ago";
}

TEST(ClientClocks, OneWrongClientOfTwoIsNoFaultOfTheNode) {
  ClientClocks clocks;
  clocks.hear(a_client(1), 1'000'000, at_seconds(1'000'000, 0));
  clocks.hear(a_client(2), 5, at_seconds(1'000'000, 0));
  EXPECT_FALSE(clocks.fault(at_seconds(1'000'000, 0)));
}

TEST(FaultLog, SaysAFaultOnceAndItsEndOnce) {
  FaultLog log;
  EXPECT_EQ(log.update({{wire::FaultCode::clock_off, "", "3 min ahead"}}).begun.size(), 1u);
  EXPECT_TRUE(log.update({{wire::FaultCode::clock_off, "", "4 min ahead"}}).begun.empty());
  EXPECT_THAT(log.update({}).over, ::testing::ElementsAre("clock_off is over"));
  EXPECT_TRUE(log.update({}).over.empty());
  EXPECT_EQ(log.update({{wire::FaultCode::clock_off, "", "3 min ahead"}}).begun.size(), 1u);
}

}  // namespace
}  // namespace quorate::node
