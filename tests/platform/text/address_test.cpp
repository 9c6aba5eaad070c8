#include "platform/text/address.h"

#include <gtest/gtest.h>

namespace quorate::settings {
namespace {

struct Written {
  const char* text;
  Address meant;
};

TEST(Address, IsUnderstoodAsPeopleWriteIt) {
  for (const Written& written : std::initializer_list<Written>{
           {"127.0.0.1:7201", {"127.0.0.1", 7201}},
           {"alpha.example:65535", {"alpha.example", 65535}},
           {"node_1:7201", {"node_1", 7201}},  // as Docker Compose calls its services
           {"tcp://127.0.0.1:7201", {"127.0.0.1", 7201}},
           {"tcp://[::1]:7201/", {"::1", 7201}},
           {"[2001:db8::7]:7201", {"2001:db8::7", 7201}},
           {"[fe80::1%eth0]:7201", {"fe80::1%eth0", 7201}},
       }) {
    const Result<Address> address = parse_address(written.text);
    ASSERT_TRUE(address.has_value()) << written.text;
    EXPECT_EQ(*address, written.meant) << written.text;
    EXPECT_EQ(parse_address(address->text()), written.meant) << "its own form reads the same";
  }
}

TEST(Address, IsNeverHalfUnderstood) {
  for (const char* text : {"",
                           ":",
                           ":7201",
                           "127.0.0.1",
                           "127.0.0.1:",
                           "127.0.0.1:0",
                           "127.0.0.1:65536",
                           "127.0.0.1:7201x",
                           "127.0.0.1:+7201",
                           "::1",
                           "fe80::1",
                           "fe80::1:2",  // perhaps all of it is the address
                           "[::1]",
                           "[]:7201",
                           "[::1:7201",
                           "http://127.0.0.1:7201",
                           "tcp://",
                           "alpha example:7201",
                           "alpha%eth0:7201",
                           "a:b:7201",
                           "*:7201"}) {
    EXPECT_FALSE(parse_address(text).has_value()) << text;
  }
}

TEST(Address, OfAnOlderFileMayLackItsBrackets) {
  EXPECT_EQ(parse_address("::1:7201", Brackets::may_be_missing), (Address{"::1", 7201}));
  EXPECT_EQ(parse_address("[::1]:7201", Brackets::may_be_missing), (Address{"::1", 7201}));
  EXPECT_FALSE(parse_address("::1", Brackets::may_be_missing).has_value());
}

TEST(Address, OfNobodyInParticularIsNoPlaceToBeReached) {
  for (const char* text : {"0.0.0.0:7201", "[::]:7201", "[0:0::0]:7201"}) {
    EXPECT_TRUE(parse_address(text)->is_every_address()) << text;
  }
  for (const char* text : {"127.0.0.1:7201", "[::1]:7201", "alpha:7201"}) {
    EXPECT_FALSE(parse_address(text)->is_every_address()) << text;
  }
}

}  // namespace
}  // namespace quorate::settings
