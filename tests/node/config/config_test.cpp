// node.toml as operators write it: what is right is read, and what is wrong is named with file,
// line and what was expected.

#include "node/config/config.h"

#include <gtest/gtest.h>

#include "tests/support/replaced.h"
#include "tests/support/saved_as.h"

namespace quorate::config {
namespace {

constexpr const char* alice_key =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIC6inDI4RKbTcdDuwGlrtOR/DZXtbpe7wQtn9HN+wK6m alice";
constexpr const char* client_key =
    "a4a57f97035cc9563c1671469ff33bfe5416681675558a1ae45e54d86ca73df7";

std::string valid() {
  return std::string(
             "version = 1\n"
             "name = \"alpha\"\n"
             "quorum = \"demo\"\n"
             "operator = \"ops-a\"\n"
             "listen = \"127.0.0.1:7201\"\n"
             "administrators_needed = 1\n"
             "[custody]\n"
             "kind = \"file\"\n"
             "passphrase_file = \"passphrase\"\n"
             "[[client]]\n"
             "name = \"desk\"\n"
             "identity = \"") +
         client_key +
         "\"\n"
         "roles = [\"operator\"]\n"
         "[[person]]\n"
         "name = \"alice\"\n"
         "keys = [\"" +
         alice_key +
         "\"]\n"
         "roles = [\"administrator\"]\n";
}

std::string with(const std::string& from, const std::string& to) {
  return testing::replaced(valid(), from, to);
}

// The message of what parse() refuses.
std::string complaint(const std::string& text) {
  const auto config = parse(text, "node.toml");
  if (config) return "accepted";
  EXPECT_EQ(config.error().code, Code::configuration);
  return config.error().message;
}

TEST(NodeConfig, TextsAndLeavesStayUnlessAnAgeIsSetWhichAReloadTakes) {
  const NodeConfig running = parse(valid(), "node.toml").value();
  EXPECT_EQ(running.keep_texts_s + running.archive_after_s, 0U);
  const std::string ages = "keep_texts = \"374d\"\narchive_after = \"9d\"\n";
  const Applied applied = apply_changes(running, parse(ages + valid(), "node.toml").value());
  EXPECT_EQ(applied.config.keep_texts_s, 374U * 86'400);
  EXPECT_EQ(applied.config.archive_after_s, 9U * 86'400);
  EXPECT_TRUE(applied.needs_restart.empty());
  EXPECT_TRUE(applied.config.warnings.empty());
}

TEST(NodeConfig, AgesThatAreTooLowAreRefusedOrWarnedOf) {
  constexpr auto nowhere = std::string::npos;
  EXPECT_NE(complaint("archive_after = \"215h\"\n" + valid()).find("at least \"9d\""), nowhere);
  EXPECT_NE(complaint("keep_texts = \"30m\"\n" + valid()).find("at least \"1d\""), nowhere);
  const NodeConfig config = parse("keep_texts = \"373d\"\n" + valid(), "node.toml").value();
  ASSERT_EQ(config.warnings.size(), 1U);
  EXPECT_NE(config.warnings[0].find("revoke PERSON"), nowhere);
}

TEST(NodeConfig, MeansTheSameHoweverItWasSaved) {
  const ssh::PublicKey alice = ssh::PublicKey::parse_line(alice_key).value();
  testing::expect_same_from_others(valid(), testing::Blanks::matter, [&](const auto& text) {
    return testing::meaning(parse(text, "node.toml"), [&](const NodeConfig& config) {
      return config.name + config.listen_host + config.custody.pin_file + config.clients[0].name +
             config.people.person_of(alice).value_or("nobody");
    });
  });
}

TEST(NodeConfig, TakesAKeyAsFilesHaveIt) {
  const std::string key = alice_key;
  const std::string quotes(3, '\'');
  EXPECT_EQ(complaint(with(key, "no-pty " + key)), "accepted");
  EXPECT_EQ(complaint(with('"' + key + '"', quotes + "\n" + key + "\\pc7\r\n" + quotes)),
            "accepted");
  EXPECT_NE(complaint(with(key, "-----BEGIN OPENSSH PRIVATE KEY-----")).find("ssh-keygen -y -f"),
            std::string::npos);
}

TEST(NodeConfig, ReadsEveryField) {
  const auto config = parse(valid(), "node.toml");
  ASSERT_TRUE(config.has_value()) << config.error().message;
  EXPECT_EQ(config->name, "alpha");
  EXPECT_EQ(config->quorum, "demo");
  EXPECT_EQ(config->operator_name, "ops-a");
  EXPECT_EQ(config->listen_host, "127.0.0.1");
  EXPECT_EQ(config->listen_port, 7201);
  EXPECT_EQ(config->custody.kind, CustodySettings::Kind::file);
  EXPECT_EQ(config->custody.pin_file, "passphrase");
  ASSERT_EQ(config->clients.size(), 1u);
  EXPECT_TRUE(config->clients[0].roles.contains(ClientRole::operator_));
  EXPECT_FALSE(config->clients[0].roles.contains(ClientRole::auditor));
  EXPECT_TRUE(config->people.has_role("alice", PersonRole::administrator));
}

TEST(NodeConfig, ListensOnIpv6) {
  const auto config = parse(with("127.0.0.1:7201", "[::1]:7201"), "node.toml");
  ASSERT_TRUE(config.has_value());
  EXPECT_EQ(config->listen_host, "::1");
  const auto before = parse(with("127.0.0.1:7201", "::1:7201"), "node.toml");
  ASSERT_TRUE(before.has_value()) << "nodes run with it";
  EXPECT_EQ(before->listen_host, "::1");
  EXPECT_EQ(before->listen_port, 7201);
}

TEST(NodeConfig, MisspeltKeysAreNamedWithTheirLine) {
  EXPECT_EQ(
      complaint(with("operator = \"ops-a\"", "operater = \"ops-a\"")),
      "node.toml:1: `operator` is missing: expected a text in quotes; is it `operater` in line 4?");
  EXPECT_EQ(complaint(with("version = 1", "version = 1\nextra = 2")),
            "node.toml:2: there is no setting `extra` here; is it misspelt?");
  EXPECT_EQ(complaint(with("name = \"desk\"", "name = \"desk\"\nrole = \"operator\"")),
            "node.toml:12: there is no setting `role` here; is it misspelt?");
}

TEST(NodeConfig, WrongValuesSayWhatWasExpected) {
  EXPECT_EQ(complaint(with("127.0.0.1:7201", "127.0.0.1")),
            "node.toml:5: `listen`: expected HOST:PORT, as in \"127.0.0.1:7201\"");
  EXPECT_EQ(complaint(with("\"file\"", "\"usb\"")),
            "node.toml:8: `kind`: expected \"pkcs11\" or \"file\"");
  EXPECT_EQ(complaint(with("[\"operator\"]", "[\"boss\"]")),
            "node.toml:13: `roles`: expected any of \"operator\", \"auditor\", \"acme\"");
  EXPECT_EQ(complaint(with(client_key, std::string(64, '0'))),
            "node.toml:12: `identity`: expected 64 hex digits: the client's Ed25519 identity key");
}

TEST(NodeConfig, OnlyATokenHoldsRsaShares) {
  EXPECT_FALSE(parse(valid(), "node.toml")->custody.has_resident_rsa);
  EXPECT_TRUE(parse(with("\"file\"", "'file'\nrsa_shares = 'sealed'"), "node.toml"));
  EXPECT_FALSE(parse(with("\"file\"", "'file'\nrsa_shares = 'resident'"), "node.toml"));
}

TEST(NodeConfig, SaysHowLongAShareStaysOpen) {
  const auto idle_ms = [](const std::string& value) {
    const auto config =
        parse(with("\"file\"", "\"file\"\nshare_exposure = \"" + value + "\""), "node.toml");
    return config ? std::optional(config->custody.share_idle_ms) : std::nullopt;
  };
  EXPECT_EQ(parse(valid(), "node.toml")->custody.share_idle_ms, 0U);
  EXPECT_EQ(idle_ms("each-use"), 0U);
  EXPECT_EQ(idle_ms("seconds:90"), 90'000U);
  EXPECT_EQ(idle_ms("while-running"), CustodySettings::while_running);
  for (const char* wrong : {"", "seconds", "seconds:", "seconds:0", "seconds:9s", "seconds:86401",
                            "seconds:-1", "always", "Each-use"}) {
    EXPECT_EQ(idle_ms(wrong), std::nullopt) << wrong;
  }
}

TEST(NodeConfig, MayInsistOnLockedMemory) {
  EXPECT_FALSE(parse(valid(), "node.toml")->requires_memory_lock);
  const std::string text = valid() + "[memory]\nrequire_lock = true\n";
  EXPECT_TRUE(parse(text, "node.toml")->requires_memory_lock);
}

TEST(NodeConfig, ServesNoPageUntilItIsToldWhere) {
  EXPECT_FALSE(parse(valid(), "node.toml").value().web);
  const std::string text = valid() + "[web]\nlisten = \"[::1]:9201\"\n";
  EXPECT_EQ(complaint(text), "accepted");
  EXPECT_EQ(parse(text, "node.toml").value().web, (settings::Web{{"::1", 9201}, false}));
  EXPECT_NE(complaint(valid() + "[web]\npublic = true\n").find("`listen` is missing"),
            std::string::npos);
}

TEST(NodeConfig, OneHumanIsNotTwoPersons) {
  const std::string twice =
      valid() + "[[person]]\nname = \"bob\"\nkeys = [\"" + alice_key + "\"]\n";
  EXPECT_NE(complaint(twice).find("expected keys that nobody else has"), std::string::npos);
}

TEST(NodeConfig, WhoMayAskStandsElsewhere) {
  EXPECT_NE(complaint(with("roles = [\"administrator\"]\n", "")).find("policy.toml"),
            std::string::npos);
  EXPECT_NE(complaint(valid() + "[[allow]]\nroot = \"files\"\n").find("policy.toml"),
            std::string::npos);
}

// An error would keep a dismissed administrator in force at a reload.
TEST(NodeConfig, TooFewAdministratorsGiveAWarningAndTheNumberStands) {
  EXPECT_TRUE(parse(valid(), "node.toml").value().warnings.empty());
  const NodeConfig config =
      parse(with("administrators_needed = 1", "administrators_needed = 2"), "node.toml").value();
  EXPECT_EQ(config.administrators_needed, 2U);
  EXPECT_THAT(config.warnings,
              ::testing::ElementsAre(::testing::StartsWith(
                  "node.toml:6: `administrators_needed` is 2, but this node has only 1")));
}

TEST(NodeConfig, AnAddressIsOneThatClientsCanReach) {
  const auto at = [](const std::string& address) {
    return with("version = 1", "version = 1\naddress = '" + address + "'");
  };
  EXPECT_EQ(parse(at("alpha.example:7201"), "node.toml").value().address.value().host,
            "alpha.example");
  for (const char* wrong : {"0.0.0.0:7201", "[::]:7201", "alpha.example"})
    EXPECT_TRUE(complaint(at(wrong)).starts_with("node.toml:2: `address`")) << wrong;
}

TEST(NodeConfig, OnWaitingIsAProgramAndItsArgumentsAndNeverAShellLine) {
  const auto running = [](const std::string& value) {
    return with("version = 1", "version = 1\non_waiting = " + value);
  };
  using Words = std::vector<std::string>;
  EXPECT_EQ(parse(running("'tell me'"), "node.toml").value().on_waiting, Words{"tell me"});
  EXPECT_EQ(parse(running("['tell', 'a b']"), "node.toml").value().on_waiting,
            (Words{"tell", "a b"}));
  for (const char* wrong : {"''", "['', 'a']", "1", "[1]", "[\"a\\u0000b\"]"})
    EXPECT_TRUE(complaint(running(wrong)).starts_with("node.toml:2: ")) << wrong;
}

TEST(NodeConfig, AReloadTakesPeopleAndNamesWhatNeedsARestart) {
  const NodeConfig running = parse(valid(), "node.toml").value();
  EXPECT_TRUE(apply_changes(running, running).needs_restart.empty());
  std::string text = with("127.0.0.1:7201\"", "127.0.0.1:7202\"\non_waiting = 'tell'\nthreads = 2");
  text.erase(text.find("[[client]]"));
  const Applied applied = apply_changes(
      running, parse(text + "[validation]\n[web]\nlisten = '[::1]:9201'\n", "node.toml").value());
  EXPECT_THAT(applied.needs_restart,
              ::testing::ElementsAre("listen", "threads", "validation", "web"));
  EXPECT_EQ(applied.config.listen_port, 7201);
  EXPECT_FALSE(applied.config.web || applied.config.validation);
  EXPECT_THAT(applied.config.on_waiting, ::testing::ElementsAre("tell"));
  EXPECT_EQ(applied.config.find_client(running.clients[0].identity), nullptr);
  EXPECT_FALSE(applied.config.people.has_role("alice", PersonRole::administrator));
}

TEST(NodeConfig, ReadsEveryKeyOfValidation) {
  EXPECT_FALSE(parse(valid(), "node.toml").value().validation);
  const auto least = parse(valid() + "[validation]\n", "node.toml").value().validation.value();
  EXPECT_TRUE(least.reach.empty());
  EXPECT_EQ(least.prober, "/run/quorate-prober/alpha.sock");
  const NodeConfig config = parse(with("[\"operator\"]", "['acme']") + R"([validation]
resolvers = ["10.0.0.53", "2001:db8::53@5353"]
reach = ["10.0.0.0/8"]
zones = { "Corp.Example." = ["10.0.0.2"] }
anchors = "dnssec.keys"
unsigned = ["corp.example"]
prober = "prober.sock"
http_port = 5002
tls_port = 5001
)",
                                  "node.toml")
                                .value();
  EXPECT_TRUE(config.clients[0].roles.contains(ClientRole::acme));
  const validation::Settings read = config.validation.value();
  EXPECT_EQ(read.dns.resolvers.at(1).port, 5353);
  EXPECT_EQ(read.reach.size(), 1U);
  EXPECT_EQ(read.dns.zones.at(0), (prober::Zone{"corp.example", {{{10, 0, 0, 2}, 53}}}));
  EXPECT_EQ(config.anchors_file, "dnssec.keys");
  EXPECT_EQ(read.dns.unsigned_zones.at(0), "corp.example");
  EXPECT_EQ(read.prober, "prober.sock");
  EXPECT_EQ(read.http_port, 5002);
  EXPECT_EQ(read.tls_port, 5001);
}

TEST(NodeConfig, AMistakeUnderValidationIsNamedWithItsLine) {
  for (const char* line :
       {"resolvers = ['dns.corp.example']", "resolver = ['10.0.0.53']", "reach = ['10.0.0.0/33']",
        "zones = { lan = [] }", "zones = { lan = ['10.0.0.2'], 'LAN.' = ['10.0.0.3'] }",
        "zones = { 'a b' = ['10.0.0.2'] }", "unsigned = ['*']", "anchors = ''", "prober = ''",
        "http_port = 0", "tls_port = 65536"}) {
    const std::string said = complaint(valid() + "[validation]\n" + line + "\n");
    EXPECT_TRUE(said.starts_with("node.toml:19: ")) << line << ": " << said;
  }
}

TEST(NodeConfig, BrokenTomlNamesItsLine) {
  EXPECT_EQ(complaint("version = 1\nname = \n").rfind("node.toml:2: not TOML:", 0), 0u);
}

TEST(NodeConfig, WhatInitWritesIsReadAgain) {
  const CustodySettings token{CustodySettings::Kind::pkcs11,
                              "pkcs11:token=alpha;serial=1?module-path=/usr/lib/x.so", "pin"};
  const auto text = initial_text({"alpha", "demo", "ops-a", "127.0.0.1:7201", token});
  ASSERT_TRUE(text.has_value()) << text.error().message;
  const auto config = parse(*text, "node.toml");
  ASSERT_TRUE(config.has_value());
  EXPECT_EQ(config->custody.uri, token.uri);
  EXPECT_TRUE(config->clients.empty());
  EXPECT_FALSE(initial_text({"Alpha", "demo", "ops-a", "127.0.0.1:7201", token}).has_value());
}

}  // namespace
}  // namespace quorate::config
