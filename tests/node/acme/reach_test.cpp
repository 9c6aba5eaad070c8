#include "node/acme/settings.h"

#include "tests/node/acme/world.h"

namespace quorate::validation::tested {
namespace {

TEST(Reach, OnlyAnEntryInsideASpecialNetworkOpensIt) {
  const auto everywhere = networks({"0.0.0.0/0", "::/0", "126.0.0.0/7", "fd00::/8"});
  for (const char* address :
       {"127.0.0.1",       "127.255.0.9", "0.0.0.0",      "169.254.7.7",      "224.0.0.1",
        "255.255.255.255", "::",          "::1",          "::10.0.0.1",       "::ffff:10.0.0.1",
        "64:ff9b::a00:1",  "fd00:ec2::7", "febf::1",      "ff02::1",          "168.63.129.16",
        "100.100.100.200", "192.0.0.192", "fd20:ce::254", "64:ff9b:1::a00:1", "2002:a00:1::1"}) {
    EXPECT_FALSE(is_in_reach(everywhere, ip(address))) << address;
    EXPECT_TRUE(is_in_reach(networks({address}), ip(address))) << address;
  }
  for (const char* address : {"10.0.0.1", "126.0.0.1", "223.0.0.1", "2001:db8::1", "fd00:ec3::1"}) {
    EXPECT_TRUE(is_in_reach(everywhere, ip(address))) << address;
    EXPECT_FALSE(is_in_reach({}, ip(address))) << address;
  }
  EXPECT_TRUE(is_in_reach(networks({"127.0.0.0/8"}), ip("127.0.0.2")));
  EXPECT_FALSE(is_in_reach(networks({"127.0.0.1"}), ip("127.0.0.2")));
}

TEST(Reach, AQueryClosesTheSpecialNetworksThatHoldNoServer) {
  World world;
  const auto closed = [&world] {
    const Step step = ChallengeValidation(world.settings, world.task).start(0);
    return std::get<prober::Query>(step.probes.at(0).probe.what).closed;
  };
  EXPECT_THAT(closed(), ::testing::IsSupersetOf({"127.0.0.0/8", "169.254.0.0/16", "::/96"}));
  world.settings.dns.zones = {{"corp.example", {{ip("127.0.0.53"), 53}}}};
  EXPECT_THAT(closed(), ::testing::Not(::testing::Contains("127.0.0.0/8")));
  EXPECT_THAT(closed(), ::testing::Contains("169.254.0.0/16"));
}

}  // namespace
}  // namespace quorate::validation::tested
