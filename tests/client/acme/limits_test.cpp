#include <gtest/gtest.h>

#include "client/acme/challenges.h"
#include "client/acme/nonces.h"
#include "client/acme/rate_limits.h"
#include "crypto/base/base64url.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::front_end {
namespace {

bool any_look(std::uint64_t /*look*/) { return true; }

TEST(AcmeLimits, ANonceServesOnceWithinAnHourAndNotAfterTheKeyChanged) {
  testing::SeededEntropy entropy(1);
  Nonces nonces(entropy, 3);
  const auto made = [&] { return from_base64url(nonces.make(0)).value(); };
  const Bytes first = made();
  const Bytes spare = made();
  EXPECT_FALSE(Nonces(entropy).spend(first, 0));
  EXPECT_FALSE(nonces.spend(first, 3'600'000));
  EXPECT_TRUE(nonces.spend(first, 3'599'999));
  EXPECT_FALSE(nonces.spend(first, 3'599'999));
  EXPECT_TRUE(nonces.spend(made(), 3'599'999));
  EXPECT_TRUE(nonces.spend(made(), 3'599'999));
  EXPECT_FALSE(nonces.spend(first, 3'599'999));
  EXPECT_FALSE(nonces.spend(spare, 3'599'999));
}

TEST(AcmeLimits, ASubscriberIsAnAddressOrASlash64AndOnlyAProxyNamesAnother) {
  http::Request request;
  request.peer = "::ffff:192.0.2.1";
  request.headers["x-forwarded-for"] = "10.0.0.1, 2001:db8:1:2:3:4:5:6";
  EXPECT_EQ(subscriber_of(request, Proxy::none), "192.0.2.1");
  EXPECT_EQ(subscriber_of(request, Proxy::trusted), "2001:db8:1:2::/64");
  request.headers["x-forwarded-for"] = "10.0.0.1:4711";
  EXPECT_EQ(subscriber_of(request, Proxy::trusted), "10.0.0.1");
  request.headers["x-forwarded-for"] = "10.0.0.1, unknown";
  EXPECT_EQ(subscriber_of(request, Proxy::trusted), "192.0.2.1");
}

TEST(AcmeLimits, AnAllowanceFillsEvenlyAndThoseWithoutRoomShareOne) {
  Allowance allowance({2, 60}, 1);
  EXPECT_EQ(allowance.take("a", 0) + allowance.take("a", 0), 0u);
  EXPECT_EQ(allowance.take("a", 10'000), 20u);
  EXPECT_EQ(allowance.take("a", 30'000), 0u);
  EXPECT_EQ(allowance.take("b", 30'000) + allowance.take("c", 30'000), 0u);
  EXPECT_EQ(allowance.take("d", 30'000), 30u);
}

TEST(AcmeLimits, SubscribersTakeTurnsAtANodeThatHas32LooksAtMost) {
  ValidationQueue queue;
  for (std::uint64_t validation = 0; validation < 500; ++validation)
    queue.add(std::to_string(validation / 100), validation);
  std::vector<std::uint64_t> taken;
  while (const auto validation = queue.take(0, any_look)) taken.push_back(*validation);
  ASSERT_EQ(taken.size(), 32u);
  taken.resize(6);
  EXPECT_EQ(taken, (std::vector<std::uint64_t>{0, 100, 200, 300, 400, 1}));
}

TEST(AcmeLimits, OneSubscriberHasEightLooksAtOnceAnd300InAMinute) {
  ValidationQueue queue;
  for (std::uint64_t validation = 0; validation < 400; ++validation) queue.add("a", validation);
  std::size_t taken = 0;
  while (queue.take(0, any_look)) ++taken;
  EXPECT_EQ(taken, 8u);
  for (queue.finish("a"); queue.take(0, any_look); queue.finish("a")) ++taken;
  EXPECT_EQ(taken, 300u);
  EXPECT_EQ(queue.take(59'999, any_look), std::nullopt);
  EXPECT_EQ(queue.take(60'000, [](std::uint64_t validation) { return validation >= 350; }), 350u);
}

}  // namespace
}  // namespace quorate::front_end
