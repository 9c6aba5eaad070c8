// What a list adds, whether there is room for that, and the list after a wrong clock.

#include <gmock/gmock.h>

#include "proto/statement/access_payload.h"
#include "tests/node/revocation/fixture.h"

namespace quorate::testing {
namespace {

using nlohmann::json;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

class Additions : public HoldingsTest {
 protected:
  std::vector<std::string> added_by(const json& asked) {
    const auto added = trust_store_->check_list(list_statement(asked));
    if (!added) return {added.error().message};
    std::vector<std::string> values;
    for (const statement::RevocationEntry& one : *added) values.push_back(one.value);
    return values;
  }
  Status judge(const json& asked) { return trust_store_->may_sign(list_statement(asked)); }

  static json issued_at(std::uint64_t issued, json asked) {
    asked.update({{"issued", issued}, {"next_update", issued + day}});
    return asked;
  }
  static json clock_mark(std::uint64_t until) { return entry("person", "X509:CLOCK", until); }

  const std::uint64_t end_ = start + 5 * day;
  const json erin_ = entry("person", "erin", end_);
  const json frank_ = entry("person", "frank", end_);
};

TEST_F(Additions, NewIsWhatIsNotInForceForAsLong) {
  ASSERT_TRUE(publish_list(list(1, {erin_})));
  EXPECT_THAT(added_by(list(2, {erin_})), IsEmpty());
  EXPECT_THAT(added_by(list(2, {erin_, frank_})), ElementsAre("frank"));
  EXPECT_THAT(added_by(list(2, {entry("person", "erin", end_ + 1)})), ElementsAre("erin"));
}

TEST_F(Additions, AnEntryThatHasEndedIsNewSinceItCountsOnTheNewestList) {
  ASSERT_TRUE(publish_list(list(1, {entry("person", "erin", start)})));
  ASSERT_TRUE(publish_list(list(2)));
  EXPECT_THAT(added_by(list(3, {entry("person", "erin", start)})), ElementsAre("erin"));
}

TEST_F(Additions, ACopyFromAnotherRootsListIsNotNew) {
  ASSERT_TRUE(publish_bundle(first_bundle()));
  ASSERT_TRUE(publish_list(list(1, {erin_}), other_root));
  EXPECT_THAT(added_by(list(1, {erin_, frank_})), ElementsAre("frank"));
}

TEST_F(Additions, RoomStaysForPeopleAndARenewalNeedsNone) {
  const json first = certificate_entry(9, 1, end_);
  const json second = certificate_entry(9, 2, end_);
  limits_.bytes_with_certificates = bytes_of_json(list(1, {first})).size();
  limits_.bytes_with_others = bytes_of_json(list(1, {first, erin_})).size();
  reopen();
  EXPECT_THAT(judge(list(1, {first})), IsOk());
  ASSERT_TRUE(publish_list(list(1, {first})));
  EXPECT_THAT(judge(list(2, {first, second})), FailsWith(Code::list_full));
  EXPECT_THAT(judge(list(2, {first, erin_})), IsOk());
  EXPECT_THAT(judge(list(2, {first, erin_, frank_})), FailsWith(Code::list_full));
  ASSERT_TRUE(publish_list(list(2, {first, erin_})));
  ASSERT_TRUE(publish_list(list(2, {first, frank_})));
  EXPECT_THAT(judge(list(3, {first, erin_, frank_})), IsOk());
}

TEST_F(Additions, OnlyAWrongClockAllowsItsMark) {
  ASSERT_TRUE(publish_list(issued_at(now_ + statement::ahead_s, list(1))));
  const json next = issued_at(now_ + statement::ahead_s, list(2));
  EXPECT_THAT(judge(next), IsOk());
  json marked = next;
  marked["entries"] = json::array({clock_mark(now_ + statement::ahead_s + 1)});
  EXPECT_THAT(judge(marked), FailsWith(Code::field_not_allowed));
}

TEST_F(Additions, AfterAWrongClockTheNextListHasItsMarkAndWhatItDropped) {
  const std::uint64_t right = now_;
  const std::uint64_t wrong = right + 60 * day;
  ASSERT_TRUE(publish_list(list(1, {erin_})));
  set_time(wrong);
  ASSERT_TRUE(approve(list_statement(issued_at(wrong, list(2)))));
  ASSERT_TRUE(publish_list(issued_at(wrong, list(2))));
  EXPECT_FALSE(trust_store_->is_revoked(statement::RevocationType::person, "erin").value());

  set_time(right);
  reopen();
  EXPECT_TRUE(trust_store_->is_revoked(statement::RevocationType::person, "erin").value());
  for (const json& refused :
       {list(3, {erin_}), list(3, {clock_mark(wrong + 1)}), list(3, {clock_mark(wrong), erin_}),
        list(3, {clock_mark(wrong + 2), erin_})}) {
    EXPECT_THAT(judge(issued_at(right, refused)), FailsWith(Code::field_not_allowed)) << refused;
  }
  EXPECT_THAT(added_by(issued_at(right, list(3, {clock_mark(wrong + 1), erin_}))), IsEmpty())
      << "so a timer may sign it";
}

TEST_F(Additions, AnOlderListIsGivenToOthersWhileItBinds) {
  ASSERT_TRUE(publish_list(list(1, {erin_})));
  ASSERT_TRUE(publish_list(list(2)));
  const statement::RootId id = root_id(revocation_root);
  const TrustStore::Wanted older{std::string(statement::revocation_type),
                                 Bytes(id.begin(), id.end()), 1};
  EXPECT_EQ(trust_store_->find_document(older).value().envelope.value().payload,
            bytes_of_json(list(1, {erin_})));
  EXPECT_EQ(trust_store_->all_that_binds().value().size(), 2u);
  ASSERT_TRUE(publish_list(list(3, {erin_})));
  EXPECT_EQ(trust_store_->find_document(older).value().count, 0u);
  EXPECT_EQ(trust_store_->all_that_binds().value().size(), 1u);
}

}  // namespace
}  // namespace quorate::testing
