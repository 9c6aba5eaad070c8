#include "proto/attestation/revocations.h"

#include <gtest/gtest.h>

#include "tests/proto/attestation/documents.h"

namespace quorate::attestation {
namespace {

using nlohmann::json;
using statement::RevocationType;

json list(std::uint64_t number, const Names& people) {
  json entries = json::array();
  for (const std::string& person : people) {
    entries.push_back({{"type", "person"}, {"until", today + 9000}, {"value", person}});
  }
  return {{"v", 1},           {"entries", entries},          {"issued", today - 1000 + number},
          {"list", "people"}, {"next_update", today + 1000}, {"number", number}};
}

Envelope by(const std::string& root, const json& payload) {
  return signed_document(statement::revocation_type, payload, {root});
}

StoredLists of_eu() {
  const auto bundle = statement::parse_bundle(bytes_of(Bundle{}.payload().dump()));
  return StoredLists(*bundle->find("eu"), "people");
}

TEST(StoredLists, GoOnlyForward) {
  StoredLists held = of_eu();
  EXPECT_EQ(held.number(), 0U);
  EXPECT_EQ(held.take(by("eu", list(3, {"mallory"}))).value(), StoredLists::Taken::newest);
  EXPECT_EQ(held.take(by("eu", list(3, {"mallory"}))).value(), StoredLists::Taken::known);
  EXPECT_EQ(held.take(by("eu", list(2, {}))).value(), StoredLists::Taken::older);
  EXPECT_EQ(held.take(by("eu", list(5, {"mallory", "trent"}))).value(), StoredLists::Taken::newest);
  EXPECT_EQ(held.take(by("eu", list(4, {}))).value(), StoredLists::Taken::older);
  EXPECT_EQ(held.number(), 5U);
  const auto revocations = Revocations::of(held.contents());
  ASSERT_TRUE(revocations.has_value());
  EXPECT_TRUE(revocations->names(RevocationType::person, "trent", today));
  EXPECT_FALSE(revocations->names(RevocationType::key, "trent", today));
}

TEST(StoredLists, ApplyBothOfTwoWithOneNumberUntilTheNext) {
  StoredLists held = of_eu();
  ASSERT_TRUE(held.take(by("eu", list(3, {"mallory"}))).has_value());
  EXPECT_EQ(held.take(by("eu", list(3, {"trent"}))).value(), StoredLists::Taken::newest);
  EXPECT_EQ(held.envelopes().size(), 2U);
  const auto both = Revocations::of(held.contents());
  EXPECT_TRUE(both->names(RevocationType::person, "mallory", today));
  EXPECT_TRUE(both->names(RevocationType::person, "trent", today));
  ASSERT_TRUE(held.take(by("eu", list(4, {"mallory", "trent"}))).has_value());
  EXPECT_EQ(held.envelopes().size(), 1U);
}

TEST(StoredLists, TakeNothingFromAnybodyElse) {
  StoredLists held = of_eu();
  EXPECT_THAT(held.take(by("us", list(3, {}))), FailsWith(Code::signature_invalid));
  json other = list(3, {});
  other["list"] = "nobody";
  EXPECT_THAT(held.take(by("eu", other)), FailsWith(Code::field_not_allowed));
  json for_ever = list(3, {});
  for_ever["next_update"] = today + 31'536'000;
  EXPECT_THAT(held.take(by("eu", for_ever)), FailsWith(Code::field_not_allowed));
  EXPECT_THAT(held.take(Bundle{}.by({"eu"})), FailsWith(Code::unknown_kind));
  EXPECT_EQ(held.number(), 0U);
}

TEST(Revocations, KnowUntilWhenAListWasTheNewest) {
  StoredLists held = of_eu();
  for (const std::uint64_t number : {3U, 4U, 6U}) {
    ASSERT_TRUE(held.take(by("eu", list(number, {}))).has_value());
  }
  const Revocations lists = Revocations::of(held.contents()).value();
  const auto issued = [](std::uint64_t number) { return today - 1000 + number; };
  EXPECT_EQ(lists.superseded_s(3), issued(4));
  EXPECT_EQ(lists.superseded_s(4), issued(6));
  EXPECT_EQ(lists.superseded_s(6), std::nullopt);
  EXPECT_EQ(lists.superseded_s(7), std::nullopt);  // the signers know one that is on its way to us
  EXPECT_FALSE(lists.is_stale(today + 999));
  EXPECT_TRUE(lists.is_stale(today + 1000));
  EXPECT_THAT(Revocations::of({}), FailsWith(Code::malformed));
}

TEST(Revocations, KeepWhoStoodOnTheListOfARootBeforeForAsLongAsItSaid) {
  StoredLists held = of_eu();
  ASSERT_TRUE(held.take(by("eu", list(1, {"trent"}))).has_value());
  const Revocations lists =
      Revocations::of(held.contents(), {{RevocationType::person, today + 5, "mallory"},
                                        {RevocationType::person, today + 5, "trent"}})
          .value();
  EXPECT_TRUE(lists.names(RevocationType::person, "mallory", today + 4));
  EXPECT_FALSE(lists.names(RevocationType::person, "mallory", today + 5));
  EXPECT_TRUE(lists.names(RevocationType::person, "trent", today + 5));  // stands on today's
}

TEST(MissingLists, AreOverdueSomeMinutesAfterTheFirstStatementThatNamesThem) {
  constexpr std::uint64_t patience = MissingLists::max_wait_s;
  MissingLists missing;
  EXPECT_FALSE(missing.is_overdue({4, 4, today}));
  EXPECT_FALSE(missing.is_overdue({5, 4, today}));
  EXPECT_FALSE(missing.is_overdue({5, 4, today + patience - 1}));
  EXPECT_TRUE(missing.is_overdue({5, 4, today + patience}));
  EXPECT_TRUE(missing.is_overdue({6, 4, today + patience}));   // there can be no 6 without 5
  EXPECT_FALSE(missing.is_overdue({4, 4, today + patience}));  // from before there was one
  EXPECT_FALSE(missing.is_overdue({6, 5, today + patience}));  // 5 came, and 6 is only now known
  EXPECT_TRUE(missing.is_overdue({6, 5, today + 2 * patience}));
  EXPECT_FALSE(missing.is_overdue({6, 1, today + 2 * patience}));  // another root's list
}

// People and providers sign what they are shown, also a number that there never was.
TEST(MissingLists, ThatNeverWereShutTheDoorForNobodyElse) {
  constexpr std::uint64_t later = today + MissingLists::max_wait_s;
  MissingLists missing;
  for (std::uint64_t i = 0; i < 2 * MissingLists::limit; ++i) {
    EXPECT_FALSE(missing.is_overdue({1'000'000 - i, 4, today}));
  }
  EXPECT_FALSE(missing.is_overdue({5, 4, today + 1}));
  EXPECT_FALSE(missing.is_overdue({5, 4, later}));
  EXPECT_TRUE(missing.is_overdue({5, 4, later + 1}));
}

}  // namespace
}  // namespace quorate::attestation
