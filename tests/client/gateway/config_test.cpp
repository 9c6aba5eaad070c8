// gateway.toml as operators write it: what is right is read, and what is wrong is named with file,
// line and what was expected.

#include "client/gateway/config.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/replaced.h"
#include "tests/support/saved_as.h"

namespace quorate::gateway {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

std::string valid() {
  return "name = \"https://gw.example\"\n"
         "listen = \"127.0.0.1:8180\"\n"
         "policy = \"policy.toml\"\n"
         "memory = \"gateway.db\"\n"
         "trusted = [\"10.0.0.0/8\", \"::1/128\"]\n"
         "[trust]\n"
         "first = \"" +
         std::string(64, 'a') +
         "\"\n"
         "folder = \"trust\"\n"
         "[[route]]\n"
         "host = \"wiki.example\"\n"
         "path = \"/admin/*\"\n"
         "methods = [\"GET\", \"HEAD\"]\n"
         "resource = \"wiki/admin\"\n"
         "action = \"read\"\n"
         "[[route]]\n"
         "host = \"wiki.example\"\n"
         "path = \"/*\"\n"
         "resource = \"anything\"\n"
         "action = \"use\"\n";
}

std::string with(const std::string& from, const std::string& to) {
  return testing::replaced(valid(), from, to);
}

std::string complaint(const std::string& text) {
  const auto config = parse(text, "gateway.toml");
  if (config) return "accepted";
  EXPECT_EQ(config.error().code, Code::configuration);
  return config.error().message;
}

TEST(GatewayConfig, MeansTheSameHoweverItWasSaved) {
  testing::expect_same_from_others(valid(), testing::Blanks::matter, [](const auto& text) {
    return testing::meaning(parse(text, "gateway.toml"), [](const Config& config) {
      std::string all = config.name + config.policy_file + config.trust->folder;
      for (const Route& route : config.routes) all += route.pattern() + route.resource;
      return all;
    });
  });
}

TEST(GatewayConfig, TrustsTheAddressesThatItNames) {
  const auto config = parse(valid(), "gateway.toml");
  ASSERT_TRUE(config);
  EXPECT_TRUE(config->trusts("10.1.2.3"));
  EXPECT_TRUE(config->trusts("::1"));
  for (const char* stranger : {"127.0.0.1", "11.0.0.1", "::2", "", "10.1.2.3/8", "localhost"}) {
    EXPECT_FALSE(config->trusts(stranger)) << stranger;
  }
  const auto others = parse(with("trusted = [\"10.0.0.0/8\", \"::1/128\"]\n", ""), "gateway.toml");
  ASSERT_TRUE(others);
  EXPECT_TRUE(others->trusts("127.0.0.1"));
  EXPECT_FALSE(others->trusts("10.1.2.3"));
  const auto one = parse(with("10.0.0.0/8", "10.0.0.7"), "gateway.toml");
  ASSERT_TRUE(one) << one.error().message;
  EXPECT_TRUE(one->trusts("10.0.0.7"));
  EXPECT_FALSE(one->trusts("10.0.0.8"));
}

TEST(GatewayConfig, SaysSoWhereNobodyMayAsk) {
  const auto config = parse(with("[\"10.0.0.0/8\", \"::1/128\"]", "[]"), "gateway.toml");
  ASSERT_TRUE(config) << config.error().message;
  ASSERT_EQ(config->notes.size(), 1U);
  EXPECT_THAT(config->notes[0], StartsWith("gateway.toml:5: `trusted`: "));
}

TEST(GatewayConfig, ReadsWhatPeopleWriteOtherwise) {
  const auto config =
      parse(with("trusted", "certificate_header = \"X-Client-Cert\"\ntrusted"), "gateway.toml");
  ASSERT_TRUE(config) << config.error().message;
  EXPECT_EQ(config->certificate_header, "x-client-cert");
  const auto folder =
      parse(with("folder = \"trust\"", "url = \"https://trust.example/quorate\""), "gateway.toml");
  ASSERT_TRUE(folder) << folder.error().message;
  EXPECT_EQ(folder->trust->url, "https://trust.example/quorate/");
}

TEST(GatewayConfig, NamesTheWordThatWasMeant) {
  EXPECT_THAT(complaint("not_demanded = [\"Revocations\"]\n" + valid()),
              HasSubstr("bundle or revocation, not `Revocations`; did you mean `revocation`?"));
  EXPECT_THAT(complaint("certificate-header = \"x-client-cert\"\n" + valid()),
              HasSubstr("did you mean `certificate_header`?"));
  // In TOML a line at the end of the file belongs to the last section.
  EXPECT_THAT(complaint(valid() + "skew = \"30s\"\n"),
              HasSubstr("there is no setting `skew` here; it belongs above the first section"));
}

TEST(GatewayConfig, IsAskedOnASocketOrAPortOrBoth) {
  const std::string listen = "listen = \"127.0.0.1:8180\"\n";
  const std::string socket = "socket = \"/run/quorate-gateway/socket\"\n";
  const auto one = parse(with(listen, socket), "gateway.toml");
  ASSERT_TRUE(one) << one.error().message;
  EXPECT_EQ(one->socket_file, "/run/quorate-gateway/socket");
  EXPECT_EQ(one->listen_port, 0);
  EXPECT_TRUE(one->trusts("local"));
  const auto both = parse(with(listen, socket + listen), "gateway.toml");
  ASSERT_TRUE(both) << both.error().message;
  EXPECT_EQ(both->socket_file, "/run/quorate-gateway/socket");
  EXPECT_EQ(both->listen_port, 8180);
  EXPECT_THAT(complaint(with(listen, "")), HasSubstr("`socket`"));
  EXPECT_THAT(complaint(with(listen, "socket = 8180\n")), StartsWith("gateway.toml:2: "));
}

// A check that nobody meant to leave out must not be missing because a section is.
TEST(GatewayConfig, DoesWithoutBundlesAndListsOnlyInSoManyWords) {
  const std::string trust =
      "[trust]\nfirst = \"" + std::string(64, 'a') + "\"\nfolder = \"trust\"\n";
  EXPECT_THAT(complaint(with(trust, "")), HasSubstr("expected [trust]"));
  const std::string words = "not_demanded = [\"bundle\", \"revocation\"]\n" + with(trust, "");
  const auto config = parse(words, "gateway.toml");
  ASSERT_TRUE(config) << config.error().message;
  EXPECT_FALSE(config->needs_bundle);
  EXPECT_FALSE(config->needs_revocation);
  EXPECT_THAT(complaint("not_demanded = [\"bundle\"]\n" + with(trust, "")),
              HasSubstr("expected [trust]"));
  EXPECT_THAT(complaint("not_demanded = [\"possession\"]\n" + valid()),
              HasSubstr("expected bundle or revocation"));
}

// Released gateways have read these, and let nobody in by them.
TEST(GatewayConfig, WarnsOfWhatHasNoEffect) {
  const std::vector<std::pair<std::string, std::string>> odd = {
      {with("trusted", "certificate_header = \"client-cert-chain\"\ntrusted"), "gateway.toml:5: "},
      {with("gateway.db", ":memory:"), "gateway.toml:4: "},
      {with("\"wiki.example\"", "\"*\""), "gateway.toml:10: "},
      {with("\"wiki.example\"", "\"wiki.*\""), "gateway.toml:10: "},
      {with("\"wiki.example\"", "\".wiki.example\""), "gateway.toml:10: "},
      {with("\"wiki.example\"", "\"wiki.example/\""), "gateway.toml:10: "},
      {with("\"wiki.example\"", "\"bücher.example\""), "gateway.toml:10: "},
      {with("/admin/*", "/admin?all=1"), "gateway.toml:11: "},
      {with("/admin/*", "/a/../admin"), "gateway.toml:11: "},
      {with("/admin/*", "/a%2Fb"), "gateway.toml:11: "}};
  for (const auto& [text, place] : odd) {
    const auto config = parse(text, "gateway.toml");
    ASSERT_TRUE(config) << config.error().message;
    EXPECT_THAT(config->notes, ::testing::Contains(StartsWith(place))) << text;
    // SQLite would keep nothing in a file of this name.
    EXPECT_NE(config->memory_file, ":memory:");
  }
}

TEST(GatewayConfig, NamesTheLineOfWhatIsWrong) {
  const std::vector<std::pair<std::string, std::string>> wrong = {
      {with("\"127.0.0.1:8180\"", "\"127.0.0.1\""), "gateway.toml:2: "},
      {with("10.0.0.0/8", "10.0.0.1/8"), "gateway.toml:5: "},
      {with(std::string(64, 'a'), "abc"), "gateway.toml:7: "},
      {with("folder = \"trust\"", "url = \"http://trust.example/\""), "gateway.toml:8: "},
      {with("\"127.0.0.1:8180\"", "\"http://127.0.0.1:8180\""), "gateway.toml:2: "},
      {with("\"127.0.0.1:8180\"", "\"::1\""), "gateway.toml:2: "},
      {with("\"wiki.example\"", "\"wiki.example:443\""), "gateway.toml:10: "},
      {with("\"wiki.example\"", "\"https://wiki.example\""), "gateway.toml:10: "},
      {with("/admin/*", "/adm*"), "gateway.toml:11: "},
      {with("/admin/*", "admin"), "gateway.toml:11: "},
      {with("[\"GET\", \"HEAD\"]", "[]"), "gateway.toml:12: "},
      {with("action = \"read\"", "actoin = \"read\""), "gateway.toml:"},
      {valid() + "more = 1\n", "gateway.toml:"}};
  for (const auto& [text, place] : wrong) EXPECT_THAT(complaint(text), StartsWith(place)) << text;
}

}  // namespace
}  // namespace quorate::gateway
