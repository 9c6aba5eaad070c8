// Of which list a node lets a CRL be made.

#include "proto/statement/x509.h"
#include "tests/node/trust/fixture.h"
#include "tests/support/known_answers.h"

namespace quorate::testing {

namespace {

class Crls : public HoldingsTest {
 protected:
  // Roots 1 and 2 both sign lists.
  Crls() {
    held_trust_->know_roots(
        {{root_id(1), {"first", "revocation"}}, {root_id(2), {"second", "revocation"}}});
  }

  static nlohmann::json certificate_of(std::uint8_t root, std::uint64_t until) {
    return entry("person", statement::entry_value({root_id(root), {0x4a}}), until);
  }
  Result<Bytes> ask_for(const nlohmann::json& named) {
    const statement::Crl body{root_id(1), named["number"],
                              statement::list_document(bytes_of_json(named))};
    return held_trust_->list_for_crl(
        {statement::Kind::crl, root_id(9), "tls", "", {}, start, start + 2 * day, body}, now_);
  }
};

class RefusedCrls : public Crls, public ::testing::WithParamInterface<std::size_t> {};

// The vectors' revocation roots are 0101… and 0202…, which have no keys: ours stand in for them.
TEST_P(RefusedCrls, HasTheCodeOfTheVectors) {
  const nlohmann::json one = known_answers("x509.json", "refused_crls").at(GetParam());
  Statement asked = statement::decode(bytes(one["statement"])).value();
  statement::RootId& list_root = std::get<statement::Crl>(asked.body).list_root;
  list_root = root_id(list_root[0]);
  now_ = asked.not_before;
  for (const auto& [root, payload] : one["held"].items()) {
    ASSERT_THAT(publish_list(nlohmann::json::parse(payload.get<std::string>()), bytes(root)[0]),
                IsOk());
  }
  const Result<Bytes> refused = held_trust_->list_for_crl(asked, now_);
  ASSERT_FALSE(refused) << one["name"];
  EXPECT_EQ(name(refused.error().code), one["code"].get<std::string>());
  const std::array reasons = {"lacks certificate 4a01", "newest list is 4",
                              "holds no revocation list", "newest list is 3",
                              "past its next update"};
  EXPECT_THAT(refused.error().message, ::testing::HasSubstr(reasons.at(GetParam())));
}
INSTANTIATE_TEST_SUITE_P(Vectors, RefusedCrls, ::testing::Range<std::size_t>(0, 5));

TEST_F(Crls, OfOtherListsOnlyThisRootsLivingEntriesAreMissed) {
  ASSERT_THAT(publish_list(list(1), 1), IsOk());
  ASSERT_THAT(
      publish_list(list(1, {certificate_of(8, now_ + day), entry("person", "mallory", now_ + day)}),
                   2),
      IsOk());
  EXPECT_THAT(ask_for(list(1)), IsOk());
  ASSERT_THAT(publish_list(list(2, {certificate_of(9, now_ + 1)}), 2), IsOk());
  EXPECT_THAT(ask_for(list(1)), FailsWith(Code::field_not_allowed));
  ++now_;
  EXPECT_THAT(ask_for(list(1)), IsOk());
}

TEST_F(Crls, OfTwoListsWithOneNumberNeitherGivesOne) {
  const nlohmann::json other = list(1, {certificate_of(9, now_ + day)});
  ASSERT_THAT(publish_list(list(1), 1), IsOk());
  ASSERT_THAT(publish_list(other, 1), IsOk());
  EXPECT_THAT(ask_for(list(1)), FailsWith(Code::field_not_allowed));
  EXPECT_THAT(ask_for(other), FailsWith(Code::field_not_allowed));
}

}  // namespace

}  // namespace quorate::testing
