#include "client/rpc/attest/discovery.h"

#include <gtest/gtest.h>

namespace quorate::attest {
namespace {

driver::AccessProfile profile(const std::string& name, char hash,
                              const std::string& root = "access") {
  return {root, name, std::string(64, hash), "{person}", 300};
}

NodeTerms said(const std::string& root, std::vector<driver::AccessProfile> profiles,
               std::uint64_t list_number = 0, const std::string& list = "") {
  driver::AccessTerms terms;
  terms.profiles = std::move(profiles);
  terms.list = list;
  terms.list_number = list_number;
  return {root, "access", std::move(terms)};
}

TEST(Terms, AreWhatTheMostRootsHave) {
  const auto terms =
      agree({said("eu", {profile("staff", 'a')}), said("us", {profile("staff", 'b')}),
             said("asia", {profile("staff", 'b')})},
            "");
  ASSERT_TRUE(terms.has_value()) << terms.error().message;
  EXPECT_EQ(terms->profile, "staff");
  EXPECT_EQ(terms->profile_sha256, std::string(64, 'b'));
}

// Many nodes of one quorum are one vote in the gateway's policy.
TEST(Terms, CountRootsBeforeNodes) {
  const NodeTerms eu = said("eu", {profile("staff", 'a')});
  const auto terms = agree(
      {eu, eu, eu, said("us", {profile("staff", 'b')}), said("asia", {profile("staff", 'b')})}, "");
  ASSERT_TRUE(terms.has_value());
  EXPECT_EQ(terms->profile_sha256, std::string(64, 'b'));
}

TEST(Terms, PassOverAProfileThatOneNodeInvents) {
  NodeTerms honest = said("eu", {profile("staff", 'a')});
  NodeTerms liar = said("eu", {profile("staff", 'a'), profile("zoo", 'b'), profile("zoo", 'b')});
  for (NodeTerms* node : {&honest, &liar}) {
    node->threshold = 2;
    node->terms.profiles_v2 = node->terms.profiles;
    for (driver::AccessProfile& one : node->terms.profiles_v2) one.audiences = {"gw"};
  }
  EXPECT_EQ(agree({honest, liar}, "").value().profile, "staff");
  const std::vector<Offer> offers = offers_for({honest, liar}, "gw");
  ASSERT_EQ(offers.size(), 1U);
  EXPECT_EQ(offers[0].terms.value().profile, "staff");
  EXPECT_TRUE(offers_for({honest, liar}, "another").empty());
}

TEST(Terms, TakeNoProfileOfAnotherRoot) {
  const auto terms = agree({said("eu", {profile("others", 'a', "elsewhere")})}, "");
  ASSERT_FALSE(terms.has_value());
  EXPECT_EQ(terms.error().code, Code::profile_unknown);
}

TEST(Terms, OfSeveralProfilesNoneIsGuessed) {
  const std::vector<NodeTerms> two = {said("eu", {profile("staff", 'a'), profile("guests", 'b')})};
  const auto guessed = agree(two, "");
  ASSERT_FALSE(guessed.has_value());
  EXPECT_EQ(guessed.error().code, Code::profile_unknown);
  EXPECT_NE(guessed.error().message.find("guests, staff"), std::string::npos);
  const auto named = agree(two, "guests");
  ASSERT_TRUE(named.has_value());
  EXPECT_EQ(named->profile_sha256, std::string(64, 'b'));
}

TEST(Terms, OfTwoListsTheNewerOneCounts) {
  const auto terms = agree({said("eu", {profile("staff", 'a')}, 4, "people"),
                            said("us", {profile("staff", 'a')}, 5, "people")},
                           "");
  ASSERT_TRUE(terms.has_value());
  EXPECT_EQ(terms->list, "people");
  EXPECT_EQ(terms->list_number, 5U);
}

TEST(Terms, NameSomethingWhereThereIsNoList) {
  const auto terms = agree({said("eu", {profile("staff", 'a')})}, "");
  ASSERT_TRUE(terms.has_value());
  EXPECT_EQ(terms->list, "none");
  EXPECT_EQ(terms->bundle_sha256, std::string(64, '0'));
}

TEST(Terms, AreNoneWhereNobodyAnswers) {
  const auto terms = agree({}, "staff");
  ASSERT_FALSE(terms.has_value());
  EXPECT_EQ(terms.error().code, Code::profile_unknown);
}

}  // namespace
}  // namespace quorate::attest
