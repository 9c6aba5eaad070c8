// The order of a revocation's steps, played without nodes.

#include "client/trust/revocation_steps.h"

#include <gtest/gtest.h>

#include "tests/support/signed_trust.h"

namespace quorate::trust {
namespace {

using Step = RevocationSteps::Step;
using testing::trust_day;

// Holds list 1, which is valid for a day.
class Steps : public ::testing::Test {
 protected:
  Steps() { lists_.take(testing::signed_list(testing::people_list(1))).value(); }

  // Does a sign_list step, and returns the list.
  statement::RevocationContents sign(RevocationSteps& steps) {
    const Bytes payload = steps.list_to_sign(lists_, issued_).value();
    lists_.take(testing::signed_list(nlohmann::json::parse(payload))).value();
    steps.succeeded();
    return lists_.contents().back();
  }
  statement::RevocationEntry entry_for(const std::string& name) const {
    return {statement::RevocationType::person, issued_ + trust_day, name};
  }

  const std::uint64_t issued_ = testing::people_list(1)["issued"];
  attestation::HeldLists lists_{
      *statement::parse_bundle(testing::payload_of(testing::trust_bundle()))->find("revocations"),
      "people"};
};

TEST_F(Steps, AllEntriesAreOnAListBeforeFoldersAndCrlsAreWritten) {
  RevocationSteps::Goal goal;
  for (int i = 0; i < 1500; ++i) goal.entries.push_back(entry_for("person-" + std::to_string(i)));
  RevocationSteps steps(goal, lists_, issued_);
  EXPECT_LT(sign(steps).entries.size(), goal.entries.size());
  ASSERT_EQ(steps.next(), Step::sign_list);
  EXPECT_EQ(sign(steps).entries.size(), goal.entries.size());
  for (const Step step : {Step::write_folder, Step::renew_crls}) {
    EXPECT_EQ(steps.next(), step);
    steps.succeeded();
  }
  EXPECT_EQ(steps.next(), Step::none);
}

TEST_F(Steps, ARenewalSignsAListOnlyAfterHalfItsTimeOrToAddEntries) {
  const std::uint64_t half = issued_ + trust_day / 2;
  EXPECT_EQ(RevocationSteps({{}, true}, lists_, half - 1).next(), Step::write_folder);
  EXPECT_EQ(RevocationSteps({{}, true}, lists_, half).next(), Step::sign_list);
  EXPECT_EQ(RevocationSteps({{entry_for("bob")}, true}, lists_, issued_).next(), Step::sign_list);
}

TEST_F(Steps, OnlyARenewalThatFailsStillRenewsTheCrlsOfAValidList) {
  const auto after_failure = [&](bool is_renewal, std::uint64_t now_s) {
    RevocationSteps steps({{entry_for("bob")}, is_renewal}, lists_, now_s);
    steps.failed(lists_, now_s);
    return steps.next();
  };
  EXPECT_EQ(after_failure(true, issued_), Step::renew_crls);
  EXPECT_EQ(after_failure(true, issued_ + 2 * trust_day), Step::none);
  EXPECT_EQ(after_failure(false, issued_), Step::none);
}

TEST_F(Steps, TheEntriesOfAnUnfinishedListAreInTheNextOne) {
  RevocationSteps steps({{entry_for("bob")}}, lists_, issued_);
  EXPECT_FALSE(steps.resume(bytes_of("cut off"), issued_));
  EXPECT_TRUE(steps.resume(testing::payload_of(testing::people_list(2, {"alice"})), issued_));
  const auto entries = sign(steps).entries;
  ASSERT_EQ(entries.size(), 2U);
  EXPECT_EQ(entries.front().value, "alice");
}

}  // namespace
}  // namespace quorate::trust
