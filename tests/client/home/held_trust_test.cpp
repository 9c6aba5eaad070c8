// What a client trusts, on its own disk.

#include "client/home/trust_folder.h"

#include <fstream>

#include <gtest/gtest.h>

#include "tests/support/signed_trust.h"
#include "tests/support/temporary_folder.h"

namespace quorate::home {
namespace {

using nlohmann::json;
using testing::people_list;
using testing::signed_bundle;
using testing::signed_list;
using testing::trust_bundle;
using testing::trust_bundle_after;

class HeldTrustTest : public ::testing::Test {
 protected:
  TrustStore open() const { return TrustStore::open(home_).value(); }
  TrustStore begun() const {
    TrustStore held = open();
    EXPECT_TRUE(held.begin(statement::bundle_hash(testing::payload_of(trust_bundle()))));
    EXPECT_TRUE(held.take_bundle(signed_bundle(trust_bundle())));
    return held;
  }
  static std::uint64_t version(const TrustStore& held) {
    return held.chain()->links().back().contents.version;
  }
  static void follow(TrustStore& held) {
    const statement::BundleContents bundle = held.chain()->links().back().contents;
    EXPECT_TRUE(held.follow(*bundle.find(bundle.revocation_root), bundle.revocation_list));
  }

  testing::TemporaryFolder folder_;
  Home home_{folder_.path()};
};

TEST_F(HeldTrustTest, RemembersTheChainAndNeverGoesBack) {
  EXPECT_FALSE(open().chain().has_value());
  {
    TrustStore held = begun();
    EXPECT_TRUE(held.take_bundle(signed_bundle(trust_bundle_after(trust_bundle()))));
  }
  TrustStore held = open();
  EXPECT_EQ(version(held), 2u);
  EXPECT_EQ(held.take_bundle(signed_bundle(trust_bundle())).value(), TrustStore::Taken::known);
  EXPECT_EQ(version(open()), 2u);
  EXPECT_EQ(read_envelope(held.folder().newest_bundle(), attestation::bundle_form).value().payload,
            testing::payload_of(trust_bundle_after(trust_bundle())));
}

TEST_F(HeldTrustTest, BeginsOnce) {
  TrustStore held = begun();
  EXPECT_TRUE(held.begin(held.chain()->first())) << "the same again";
  const Status other = held.begin(statement::Hash{});
  ASSERT_FALSE(other.has_value());
  EXPECT_EQ(other.error().code, Code::usage);
}

TEST_F(HeldTrustTest, ASplitStaysASplitAndKeepsItsProof) {
  TrustStore held = begun();
  json other = trust_bundle();
  other["expires"] = testing::trust_start + 31 * testing::trust_day;
  EXPECT_EQ(held.take_bundle(signed_bundle(other)).error().code, Code::equivocation);
  const TrustStore again = open();
  ASSERT_TRUE(again.chain()->split().has_value());
  EXPECT_EQ(again.chain()->trusted(testing::trust_start).error().code, Code::equivocation);
  EXPECT_TRUE(std::filesystem::exists(home_.trust() / "split-1.json"));
  EXPECT_TRUE(std::filesystem::exists(home_.trust() / "split-2.json"));
}

TEST_F(HeldTrustTest, ADamagedChainIsNoneToGoOnWith) {
  begun();
  std::ofstream(home_.trust() / "bundle-1.json") << "{}";
  const auto opened = TrustStore::open(home_);
  ASSERT_FALSE(opened.has_value());
  EXPECT_NE(opened.error().message.find("bundle-1.json"), std::string::npos);
}

TEST_F(HeldTrustTest, RemembersTheNewestListOfTheRootThatCounts) {
  {
    TrustStore held = begun();
    follow(held);
    EXPECT_TRUE(held.take_list(signed_list(people_list(3, {"alice"}))));
  }
  TrustStore held = open();
  follow(held);
  EXPECT_EQ(held.lists()->number(), 3u);
  EXPECT_EQ(held.take_list(signed_list(people_list(2))).value(), TrustStore::Taken::known);
  EXPECT_EQ(held.lists()->number(), 3u);
}

TEST_F(HeldTrustTest, AnotherRootsListLiesAside) {
  TrustStore held = begun();
  follow(held);
  ASSERT_TRUE(held.take_list(signed_list(people_list(3))));
  statement::TrustRoot heir = *held.chain()->links().back().contents.find("heir");
  ASSERT_TRUE(held.follow(heir, "people"));
  EXPECT_EQ(held.lists()->number(), 0u);
  EXPECT_TRUE(held.take_list(signed_list(people_list(1), {testing::heir_key})));
  // Gateways that read the folder still find the list that they go by.
  EXPECT_EQ(held.folder().revocation_list().value()->payload, testing::payload_of(people_list(3)));
  follow(held);
  EXPECT_EQ(held.lists()->number(), 3u);
  ASSERT_TRUE(held.follow(heir, "people"));
  EXPECT_EQ(held.lists()->number(), 1u);
}

TEST_F(HeldTrustTest, WhenABundleNamesAnotherRootItsListIsThere) {
  TrustStore held = begun();
  follow(held);
  ASSERT_TRUE(held.take_list(signed_list(people_list(3))));
  ASSERT_TRUE(held.follow(*held.chain()->links().back().contents.find("heir"), "people"));
  ASSERT_TRUE(held.take_list(signed_list(people_list(1), {testing::heir_key})));
  json next = trust_bundle_after(trust_bundle());
  next["revocation"]["root"] = "heir";
  ASSERT_TRUE(held.take_bundle(signed_bundle(next)));
  follow(held);
  EXPECT_EQ(held.lists()->number(), 1u);
  EXPECT_EQ(held.folder().revocation_list().value()->payload, testing::payload_of(people_list(1)));
}

TEST_F(HeldTrustTest, WhoWasRevokedStaysSoWhenABundleNamesAnotherRoot) {
  {
    TrustStore held = begun();
    follow(held);
    ASSERT_TRUE(held.take_list(signed_list(people_list(3, {"alice"}))));
    EXPECT_TRUE(held.former_entries().empty());
    json next = trust_bundle_after(trust_bundle());
    next["revocation"]["root"] = "heir";
    ASSERT_TRUE(held.take_bundle(signed_bundle(next)));
    follow(held);
    ASSERT_TRUE(held.take_list(signed_list(people_list(1), {testing::heir_key})));
  }
  TrustStore held = open();
  follow(held);
  EXPECT_EQ(held.lists()->number(), 1u);
  ASSERT_EQ(held.former_entries().size(), 1u);
  EXPECT_EQ(held.former_entries().front().value, "alice");
}

}  // namespace
}  // namespace quorate::home
