#include "crypto/base/base64url.h"
#include "tests/node/acme/world.h"

namespace quorate::validation::tested {
namespace {

using prober::Failure;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

const std::string first_get = "GET 10.0.3.7:80 http://web.corp.example";

Result<ProofFound> look_after(World& world, const prober::Answer& answer) {
  world.answers[first_get] = answer;
  return world.look();
}

TEST(ChallengeValidation, FetchesTheProofFromTheAddressThatItChecked) {
  World world;
  const Result<ProofFound> saw = world.look();
  ASSERT_THAT(saw, IsOk());
  EXPECT_EQ(saw->address, ip("10.0.3.7"));
  EXPECT_THAT(world.asked, ElementsAre("AAAA web.corp.example", "A web.corp.example", first_get));
}

TEST(ChallengeValidation, TheBodyEqualsTheProofButForWhiteSpaceAroundIt) {
  World world;
  EXPECT_THAT(look_after(world, prober::Page{200, "", " " + proof + " \r\n"}), IsOk());
  for (const std::string& body : {proof + "secret", "a " + proof, token, token + ".secret",
                                  proof + "\nsecret", std::string(), std::string("secret")})
    EXPECT_THAT(look_after(world, prober::Page{200, "", body}), FailsWith(Code::proof_absent));
  EXPECT_EQ(look_after(world, prober::Page{404, "secret", proof}).error().message,
            "10.0.3.7 answered 404");
}

TEST(ChallengeValidation, NamesTheAccountOfAnotherProof) {
  World world;
  const std::string other = to_base64url(Bytes(32, 7));
  const Result<ProofFound> saw = look_after(world, prober::Page{200, "", token + "." + other});
  ASSERT_THAT(saw, FailsWith(Code::proof_absent));
  EXPECT_THAT(saw.error().message, HasSubstr(other));
}

TEST(ChallengeValidation, EachFailureHasItsCode) {
  World world;
  for (const Failure why : {Failure::not_connected, Failure::timeout, Failure::closed})
    EXPECT_THAT(look_after(world, why), FailsWith(Code::connection_failed));
  for (const Failure why : {Failure::malformed, Failure::long_header, Failure::too_large})
    EXPECT_THAT(look_after(world, why), FailsWith(Code::proof_absent));
  EXPECT_THAT(look_after(world, Failure::prober), FailsWith(Code::prober_unavailable));
  EXPECT_THAT(look_after(world, prober::Texts{{proof}}), FailsWith(Code::prober_unavailable));
}

TEST(ChallengeValidation, PassesOverTheFailureOfOneFamilyUnlessItIsBogus) {
  World world;
  world.answers["AAAA web.corp.example"] = Failure::timeout;
  EXPECT_THAT(world.look(), IsOk());
  world.answers["AAAA web.corp.example"] = Failure::bogus;
  EXPECT_THAT(world.look(), FailsWith(Code::dns_failed));
  world.answers.clear();
  EXPECT_THAT(world.look(), FailsWith(Code::dns_failed));
}

TEST(ChallengeValidation, TriesFourAddressesWithinReachAndGoesOnOnlyIfItCannotConnect) {
  World world;
  world.answers["A web.corp.example"] =
      prober::Addresses{{ip("192.0.2.1"), ip("10.0.0.1"), ip("10.0.0.2"), ip("10.0.3.7")}};
  world.answers["AAAA web.corp.example"] =
      prober::Addresses{{ip("2001:db8::1"), ip("2001:db8::2")}};
  EXPECT_THAT(world.look(), FailsWith(Code::connection_failed));
  const std::string url = ":80 http://web.corp.example";
  EXPECT_THAT(world.asked,
              ElementsAre("AAAA web.corp.example", "A web.corp.example", "GET 2001:db8::1" + url,
                          "GET 10.0.0.1" + url, "GET 2001:db8::2" + url, "GET 10.0.0.2" + url));
  world.answers["GET 2001:db8::1" + url] = prober::Page{404};
  EXPECT_THAT(world.look(), FailsWith(Code::proof_absent));
  EXPECT_EQ(world.asked.size(), 3U);
}

TEST(ChallengeValidation, ReadsTheFirst32AddressesOfAFamily) {
  World world;
  const auto after = [&world](std::size_t out_of_reach) {
    std::vector<Bytes> records(out_of_reach, ip("192.0.2.1"));
    records.push_back(ip("10.0.3.7"));
    world.answers["A web.corp.example"] = prober::Addresses{records};
    return world.look();
  };
  EXPECT_THAT(after(31), IsOk());
  EXPECT_THAT(after(32), FailsWith(Code::address_not_allowed));
}

TEST(ChallengeValidation, SendsNothingWhereNoResolverOrNoReachCoversTheName) {
  World world;
  world.settings.reach.clear();
  EXPECT_THAT(world.look(), FailsWith(Code::address_not_allowed));
  EXPECT_EQ(world.asked.size(), 2U);
  world.settings.dns = {.zones = {{"b.corp.example", {{ip("10.0.0.2"), 53}}}}};
  EXPECT_THAT(world.look(), FailsWith(Code::dns_failed));
  EXPECT_THAT(world.asked, ElementsAre());
}

TEST(ChallengeValidation, FollowsRedirectsToTheSamePathWithinTheScope) {
  World world;
  world.settings.tls_port = 5001;
  world.answers["A acme.corp.example"] = prober::Addresses{{ip("10.0.3.8")}};
  world.answers["GET 10.0.3.8:5001 https://acme.corp.example"] = prober::Page{200, "", proof};
  world.answers["GET 10.0.3.7:5001 https://web.corp.example"] = prober::Page{200, "", proof};
  EXPECT_THAT(look_after(world, prober::Page{301, "https://web.corp.example" + path}), IsOk());
  const Result<ProofFound> saw =
      look_after(world, prober::Page{308, "HTTPS://ACME.corp.example:443" + path});
  ASSERT_THAT(saw, IsOk());
  EXPECT_EQ(saw->address, ip("10.0.3.8"));
}

TEST(ChallengeValidation, RefusesEveryOtherRedirectBeforeItSendsAnything) {
  World world;
  const std::string host = "http://web.corp.example";
  for (const std::string& location :
       {host + "/secret", host + path + "?secret", host + path + "#secret", host + path + "/",
        host + ":8080" + path, host + ":443" + path, host + ".secret.example" + path, host,
        "http://secret@web.corp.example" + path, "ftp://web.corp.example" + path, "http:" + path,
        "http://secretcorp.example" + path, "http://*.corp.example" + path, "http://" + path,
        "//secret.example" + path, "http://10.0.3.9" + path, "http://[2001:db8::1]" + path}) {
    EXPECT_THAT(look_after(world, prober::Page{302, location}),
                FailsWith(Code::address_not_allowed))
        << location;
    EXPECT_EQ(world.asked.size(), 3U) << location;
  }
}

TEST(ChallengeValidation, ChecksTheAddressesThatARedirectLeadsTo) {
  World world;
  world.task.scope.clear();
  world.answers["A secret.example"] = prober::Addresses{{ip("192.0.2.1")}};
  for (const char* host : {"http://secret.example", "http://192.0.2.1"})
    EXPECT_THAT(look_after(world, prober::Page{302, host + path}),
                FailsWith(Code::address_not_allowed));
  EXPECT_THAT(look_after(world, prober::Page{302, "http://no.secret.example" + path}),
              FailsWith(Code::dns_failed));
  world.answers["GET 2001:db8::1:80 http://[2001:db8::1]"] = prober::Page{200, "", proof};
  EXPECT_THAT(look_after(world, prober::Page{302, "http://[2001:db8::1]" + path}), IsOk());
}

TEST(ChallengeValidation, FollowsFiveRedirects) {
  World world;
  EXPECT_THAT(look_after(world, prober::Page{307, path}), FailsWith(Code::address_not_allowed));
  EXPECT_EQ(std::ranges::count(world.asked, first_get), 6);
}

TEST(ChallengeValidation, EndsAfterTenSeconds) {
  World world;
  world.ms_per_probe = 3'333;
  EXPECT_THAT(world.look(), IsOk());
  world.ms_per_probe = 3'334;
  EXPECT_THAT(world.look(), FailsWith(Code::connection_failed));
}

TEST(ChallengeValidation, HasOneOutcome) {
  const World world;
  ChallengeValidation look(world.settings, world.task);
  const Step begun = look.start(0);
  ASSERT_EQ(begun.probes.size(), 2U);
  EXPECT_THAT(look.answered(begun.probes[0].id, Bytes{0xff}, 1).outcome.value(),
              FailsWith(Code::prober_unavailable));
  EXPECT_FALSE(look.unanswered(begun.probes[1].id).outcome);
  EXPECT_FALSE(look.expired().outcome);
}

TEST(ChallengeValidation, FindsTheDigestOfAWildcardAmongTxtRecords) {
  World world;
  world.name("*.corp.example");
  world.task.method = acme::Method::dns_01;
  world.answers["TXT _acme-challenge.corp.example"] = prober::Texts{{"secret", proof_hash + " a"}};
  EXPECT_THAT(world.look(), FailsWith(Code::proof_absent));
  world.answers["TXT _acme-challenge.corp.example"] = prober::Texts{{"secret", proof_hash}};
  EXPECT_EQ(world.look().value().address, Bytes{});
  world.task.method = acme::Method::http_01;
  EXPECT_THAT(world.look(), FailsWith(Code::proof_absent));
  EXPECT_THAT(world.asked, ElementsAre());
}

prober::Presented presented(const prober::AltName& name) {
  Bytes value{4, 32};
  append(value, from_base64url(proof_hash).value());
  return {"acme-tls/1", {name}, prober::AcmeExtension{true, value}};
}

TEST(ChallengeValidation, AHandshakeProvesOnlyWithAllItsParts) {
  World world;
  world.task.method = acme::Method::tls_alpn_01;
  const prober::Presented good = presented({2, world.task.name.value});
  std::vector<prober::Presented> wrong(7, good);
  wrong[0].alpn = "secret";
  wrong[1].names.push_back(good.names[0]);
  wrong[2].names[0].tag = 7;
  wrong[3].names[0].value.pop_back();
  wrong[4].extension.reset();
  wrong[5].extension->is_critical = false;
  wrong[6].extension->value.back() ^= 1;
  for (const prober::Presented& one : wrong) {
    world.answers["TLS 10.0.3.7:443 web.corp.example"] = one;
    EXPECT_THAT(world.look(), FailsWith(Code::proof_absent));
  }
  world.answers["TLS 10.0.3.7:443 web.corp.example"] = good;
  EXPECT_THAT(world.look(), IsOk());
}

TEST(ChallengeValidation, AsksAnAddressByItsReverseName) {
  World world;
  world.task.method = acme::Method::tls_alpn_01;
  world.task.identity = "ca.example";
  world.name("10.0.3.7");
  world.answers["TLS 10.0.3.7:443 7.3.0.10.in-addr.arpa"] = presented({7, ip("10.0.3.7")});
  EXPECT_THAT(world.look(), IsOk());
  world.name("2001:db8::1");
  EXPECT_THAT(world.look(), FailsWith(Code::connection_failed));
  EXPECT_THAT(world.asked, ElementsAre("TLS 2001:db8::1:443 1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0."
                                       "0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa"));
}

}  // namespace
}  // namespace quorate::validation::tested
