#include "client/acme/config.h"

#include <gmock/gmock.h>

#include "platform/text/calendar.h"
#include "tests/support/result.h"

namespace quorate::front_end {
namespace {

const std::string whole_config = R"(version = 1
url = "https://ACME.corp.example:8443/"
listen = "[::]:8443"
tls = { root = "tls", profile = "acme-front" }
limits = { orders = "5/1m" }
[[root]]
name = "tls"
home = "client"
leave_by = "2027-01-15"
[[profile]]
name = "servers"
validity = "90d"
usages = ["server", "client"]
from = [{ root = "tls", profile = "acme" }]
)";

TEST(AcmeConfig, SaysWhatWasWrittenAndTheDefaults) {
  const Result<Config> config = parse_config(whole_config, "acme.toml");
  ASSERT_THAT(config, IsOk());
  EXPECT_EQ(config->url, "https://acme.corp.example:8443");
  EXPECT_EQ(config->host, "acme.corp.example");
  EXPECT_EQ(std::get<Source>(config->tls).profile, "acme-front");
  EXPECT_EQ(config->limits.orders.count, 5u);
  EXPECT_EQ(config->limits.accounts.count, 100u);
  EXPECT_EQ(config->roots[0].leave_by_s, 1'799'971'200u);
  EXPECT_TRUE(config->profiles[0].is_for_clients_too);
  EXPECT_FALSE(config->needs_invitations);
}

TEST(AcmeConfig, AMistakeIsRefusedWithItsLine) {
  const std::vector<std::tuple<std::string, std::string, int>> mistakes = {
      {":8443/", "/acme", 2},
      {"https://", "http://", 2},
      {R"({ root = "tls", profile = "acme-front" })", R"("off")", 4},
      {"orders =", "order =", 5},
      {R"("2027-01-15")", R"("2027-02-30")", 9},
      {"90d", "5m", 12},
      {R"("server", )", "", 13},
      {R"([{ root = "tls")", R"([{ root = "tsl")", 14}};
  for (const auto& [right, wrong, line] : mistakes) {
    std::string text = whole_config;
    const auto config = parse_config(text.replace(text.find(right), right.size(), wrong), "a.toml");
    ASSERT_THAT(config, FailsWith(Code::configuration)) << right;
    EXPECT_THAT(config.error().message, ::testing::StartsWith("a.toml:" + std::to_string(line)));
  }
}

// The numbers are those of `date -u +%s`.
TEST(AcmeConfig, TimesAreReadAsRfc3339HasThem) {
  EXPECT_EQ(text::rfc3339(1'800'000'000), "2027-01-15T08:00:00Z");
  EXPECT_EQ(text::from_rfc3339("1985-04-12T23:20:50.52Z"), 482'196'050u);
  EXPECT_EQ(text::from_rfc3339("1996-12-19T16:39:57-08:00"), 851'042'397u);
  for (const char* text : {"", "2027-01-15", "2027-01-15T08:00:00", "2027-01-15T24:00:00Z",
                           "1969-12-31T23:59:59Z", "2027-01-15T08:00:00.Z"}) {
    EXPECT_EQ(text::from_rfc3339(text), std::nullopt) << text;
  }
}

}  // namespace
}  // namespace quorate::front_end
