#include "tests/node/acme/world.h"

namespace quorate::validation::tested {
namespace {

using ::testing::ElementsAre;

const std::string own_account = "accounturi=https://acme.corp.example/acct/" + thumb;

World with_identity() {
  World world;
  world.task.identity = "ca.example";
  return world;
}

std::optional<Code> under(World& world, std::vector<prober::Caa> records) {
  world.answers["CAA corp.example"] = prober::CaaSet{std::move(records)};
  return code_of(world.look());
}

TEST(Caa, TheSearchClimbsToTheWidestBaseOrToTheTop) {
  World world = with_identity();
  world.task.method = acme::Method::dns_01;
  world.name("*.a.web.corp.example");
  world.task.scope.insert(world.task.scope.begin(), x509::parse_base("web.corp.example").value());
  EXPECT_THAT(world.look(), FailsWith(Code::proof_absent));
  EXPECT_THAT(world.asked,
              ElementsAre("CAA a.web.corp.example", "CAA web.corp.example", "CAA corp.example",
                          "TXT _acme-challenge.a.web.corp.example"));
  world.task.scope.clear();
  world.answers["CAA example"] = prober::CaaSet{{{0, "issue", ";"}}};
  EXPECT_THAT(world.look(), FailsWith(Code::caa_forbids));
}

TEST(Caa, TheNearestRecordsDecide) {
  World world = with_identity();
  world.answers["CAA web.corp.example"] = prober::CaaSet{{{0, "iodef", "mailto:a@corp.example"}}};
  EXPECT_EQ(under(world, {{0, "issue", ";"}}), std::nullopt);
}

TEST(Caa, NoAnswerIsNoPermission) {
  World world = with_identity();
  for (const auto why : {prober::Failure::dns, prober::Failure::bogus, prober::Failure::timeout,
                         prober::Failure::malformed, prober::Failure::too_large}) {
    world.answers["CAA corp.example"] = why;
    EXPECT_THAT(world.look(), FailsWith(Code::dns_failed));
  }
  world.task.identity.clear();
  EXPECT_THAT(world.look(), IsOk());
}

TEST(Caa, OneValueMustAllowIssuerAccountAndMethod) {
  World world = with_identity();
  for (const std::string& value : std::vector<std::string>{
           "ca.example", " CA.Example ; ", "ca.example; other = 1", "ca.example;" + own_account,
           "ca.example; validationmethods=dns-01,http-01"})
    EXPECT_EQ(under(world, {{0, "issue", "secret.example"}, {128, "Issue", value}}), std::nullopt)
        << value;
  for (const std::string& value : std::vector<std::string>{
           "", ";", "secret.example", "sub.ca.example", "ca.example.", "ca.example; secret",
           "ca.example; a=secret b", "ca.example; AccountURI=https://secret/acct/x",
           "ca.example;" + own_account + "x", "ca.example;" + own_account + ";" + own_account,
           "ca.example; validationmethods=dns-01", "ca.example; validationmethods="})
    EXPECT_EQ(under(world, {{0, "issue", value}}), Code::caa_forbids) << value;
}

TEST(Caa, AnUnknownTagForbidsOnlyIfItIsCritical) {
  World world = with_identity();
  EXPECT_EQ(under(world, {{127, "secret", ""}}), std::nullopt);
  EXPECT_EQ(under(world, {{0, "issue", "ca.example"}, {128, "secret", ""}}), Code::caa_forbids);
}

TEST(Caa, IssuewildIsForWildcardsAndGoesBeforeIssue) {
  World world = with_identity();
  const std::vector<prober::Caa> no_wildcards{{0, "issue", "ca.example"}, {0, "issuewild", ";"}};
  EXPECT_EQ(under(world, no_wildcards), std::nullopt);
  world.name("*.corp.example");
  world.task.method = acme::Method::dns_01;
  world.answers["TXT _acme-challenge.corp.example"] = prober::Texts{{proof_hash}};
  EXPECT_EQ(under(world, no_wildcards), Code::caa_forbids);
  EXPECT_EQ(under(world, {{0, "issue", ";"}}), Code::caa_forbids);
  EXPECT_EQ(under(world, {{0, "issue", ";"}, {0, "issuewild", "ca.example"}}), std::nullopt);
}

TEST(Caa, APinnedAccountMustBeNamed) {
  World world = with_identity();
  world.task.pinning = Pinning::caa;
  EXPECT_EQ(under(world, {}), Code::caa_forbids);
  EXPECT_EQ(under(world, {{0, "issue", "ca.example"}}), Code::caa_forbids);
  EXPECT_EQ(under(world, {{0, "issue", "ca.example; " + own_account}}), std::nullopt);
  world.name("10.0.3.7");
  EXPECT_THAT(world.look(), FailsWith(Code::caa_forbids));
}

TEST(PersistentProof, NamesIssuerAndAccountAndHasNotEnded) {
  World world = with_identity();
  world.task.method = acme::Method::dns_persist_01;
  world.task.time_s = 1000;
  const auto with = [&world](const std::string& record) {
    world.answers["TXT _validation-persist.web.corp.example"] = prober::Texts{{"secret", record}};
    return code_of(world.look());
  };
  const std::string good = "ca.example; " + own_account;
  EXPECT_EQ(with(good), std::nullopt);
  EXPECT_EQ(with(good + "; persistUntil=1000"), std::nullopt);
  for (const std::string& record :
       {std::string("ca.example"), "other.example; " + own_account, good + "x", good + ";a=1;A=1",
        good + "; persistUntil=999", good + "; persistUntil=soon"})
    EXPECT_EQ(with(record), Code::proof_absent) << record;
  world.name("*.web.corp.example");
  EXPECT_EQ(with(good), Code::proof_absent);
  EXPECT_EQ(with(good + "; policy=wildcard"), std::nullopt);
  world.name("below.web.corp.example");
  EXPECT_EQ(with(good + "; policy=wildcard"), Code::proof_absent);
}

}  // namespace
}  // namespace quorate::validation::tested
