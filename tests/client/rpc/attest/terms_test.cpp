#include "client/rpc/attest/discovery.h"

#include <gtest/gtest.h>

namespace quorate::attest {
namespace {

rpc::AccessProfile profile(const std::string& name, char hash, const std::string& root = "access") {
  return {root, name, std::string(64, hash), "{person}", 300};
}

NodeConstraints said(const std::string& root, std::vector<rpc::AccessProfile> profiles,
                     std::uint64_t list_number = 0, const std::string& list = "") {
  rpc::AccessConstraints terms;
  terms.profiles = std::move(profiles);
  terms.list = list;
  terms.list_number = list_number;
  return {root, "access", std::move(terms)};
}

TEST(AgreedConstraints, AreWhatTheMostRootsHave) {
  const auto terms =
      agree({said("eu", {profile("staff", 'a')}), said("us", {profile("staff", 'b')}),
             said("asia", {profile("staff", 'b')})},
            "");
  ASSERT_TRUE(terms.has_value()) << terms.error().message;
  EXPECT_EQ(terms->profile, "staff");
  EXPECT_EQ(terms->profile_sha256, std::string(64, 'b'));
}

// Many nodes of one quorum are one vote in the gateway's policy.
TEST(AgreedConstraints, CountRootsBeforeNodes) {
  const NodeConstraints eu = said("eu", {profile("staff", 'a')});
  const auto terms = agree(
      {eu, eu, eu, said("us", {profile("staff", 'b')}), said("asia", {profile("staff", 'b')})}, "");
  ASSERT_TRUE(terms.has_value());
  EXPECT_EQ(terms->profile_sha256, std::string(64, 'b'));
}

TEST(AgreedConstraints, PassOverAProfileThatOneNodeInvents) {
  NodeConstraints honest = said("eu", {profile("staff", 'a')});
  NodeConstraints liar =
      said("eu", {profile("staff", 'a'), profile("zoo", 'b'), profile("zoo", 'b')});
  for (NodeConstraints* node : {&honest, &liar}) {
    node->threshold = 2;
    node->terms.profiles_v2 = node->terms.profiles;
    for (rpc::AccessProfile& one : node->terms.profiles_v2) one.audiences = {"gw"};
  }
  EXPECT_EQ(agree({honest, liar}, "").value().profile, "staff");
  const std::vector<Offer> offers = offers_for({honest, liar}, "gw");
  ASSERT_EQ(offers.size(), 1U);
  EXPECT_EQ(offers[0].terms.value().profile, "staff");
  EXPECT_TRUE(offers_for({honest, liar}, "another").empty());
}

TEST(AgreedConstraints, TakeNoProfileOfAnotherRoot) {
  const auto terms = agree({said("eu", {profile("others", 'a', "elsewhere")})}, "");
  ASSERT_FALSE(terms.has_value());
  EXPECT_EQ(terms.error().code, Code::profile_unknown);
}

TEST(AgreedConstraints, OfSeveralProfilesNoneIsGuessed) {
  const std::vector<NodeConstraints> two = {
      said("eu", {profile("staff", 'a'), profile("guests", 'b')})};
  const auto guessed = agree(two, "");
  ASSERT_FALSE(guessed.has_value());
  EXPECT_EQ(guessed.error().code, Code::profile_unknown);
  EXPECT_NE(guessed.error().message.find("guests, staff"), std::string::npos);
  const auto named = agree(two, "guests");
  ASSERT_TRUE(named.has_value());
  EXPECT_EQ(named->profile_sha256, std::string(64, 'b'));
}

TEST(AgreedConstraints, OfTwoListsTheNewerOneCounts) {
  const auto terms = agree({said("eu", {profile("staff", 'a')}, 4, "people"),
                            said("us", {profile("staff", 'a')}, 5, "people")},
                           "");
  ASSERT_TRUE(terms.has_value());
  EXPECT_EQ(terms->list, "people");
  EXPECT_EQ(terms->list_number, 5U);
}

TEST(AgreedConstraints, NameSomethingWhereThereIsNoList) {
  const auto terms = agree({said("eu", {profile("staff", 'a')})}, "");
  ASSERT_TRUE(terms.has_value());
  EXPECT_EQ(terms->list, "none");
  EXPECT_EQ(terms->bundle_sha256, std::string(64, '0'));
}

TEST(AgreedConstraints, AreNoneWhereNobodyAnswers) {
  const auto terms = agree({}, "staff");
  ASSERT_FALSE(terms.has_value());
  EXPECT_EQ(terms.error().code, Code::profile_unknown);
}

}  // namespace
}  // namespace quorate::attest
