// The certificates of a batch count as entries of the list that names it.

#include <gmock/gmock.h>

#include "proto/statement/access_payload.h"
#include "tests/node/revocation/fixture.h"

namespace quorate::testing {
namespace {

class HeldBatches : public HoldingsTest {
 protected:
  bool is_revoked(std::uint8_t serial) {
    const std::string value = certificate_entry(9, serial, 0).at("value").get<std::string>();
    return trust_store_->is_revoked(statement::RevocationType::person, value).value();
  }
  bool is_stored(const Bytes& batch) {
    const statement::Hash hash = statement::batch_hash(batch);
    const TrustStore::Wanted wanted{std::string(statement::batch_type),
                                    Bytes(hash.begin(), hash.end()), 0};
    const auto envelope = trust_store_->find_document(wanted).value().envelope;
    return envelope && envelope->payload == batch;
  }
  Status judge(const nlohmann::json& asked) {
    return trust_store_->may_sign(list_statement(asked));
  }

  const std::uint64_t end_ = start + 5 * day;
  const Bytes both_ = batch_of(9, {{1, end_}, {2, end_}});
  const nlohmann::json naming_ = list(1, {batch_entry(both_)});
};

TEST_F(HeldBatches, AListIsNeitherSignedNorTakenWithoutThem) {
  EXPECT_THAT(judge(naming_), FailsWith(Code::batch_missing));
  EXPECT_THAT(publish_list(naming_), FailsWith(Code::batch_missing));
  ASSERT_THAT(publish_batch(both_), IsOk());
  EXPECT_FALSE(is_revoked(1)) << "nobody has signed it";
  EXPECT_FALSE(is_stored(both_));
  EXPECT_EQ(trust_store_->check_list(list_statement(naming_)).value().size(), 2u);
  ASSERT_THAT(publish_list(naming_), IsOk());
  reopen();
  EXPECT_TRUE(is_stored(both_));
  EXPECT_TRUE(is_revoked(1));
  EXPECT_TRUE(is_revoked(2));
  EXPECT_FALSE(is_revoked(3));
}

TEST_F(HeldBatches, TheNameOfOneHasItsLatestEnd) {
  ASSERT_TRUE(publish_batch(both_));
  nlohmann::json earlier = naming_;
  earlier["entries"][0]["until"] = end_ - 1;
  EXPECT_THAT(judge(earlier), FailsWith(Code::field_not_allowed));
}

TEST_F(HeldBatches, CertificatesMoveInAndOutAndNoneIsLost) {
  const std::vector<nlohmann::json> loose = {certificate_entry(9, 1, end_),
                                             certificate_entry(9, 2, end_)};
  ASSERT_TRUE(publish_list(list(1, loose)));
  for (const Bytes& lacking : {batch_of(9, {{1, end_}}), batch_of(9, {{1, end_}, {2, end_ - 1}}),
                               batch_of(8, {{1, end_}, {2, end_}})}) {
    ASSERT_TRUE(publish_batch(lacking));
    EXPECT_THAT(judge(list(2, {batch_entry(lacking)})), FailsWith(Code::field_not_allowed));
  }
  ASSERT_TRUE(publish_batch(both_));
  const nlohmann::json moved = list(2, {batch_entry(both_)});
  EXPECT_TRUE(trust_store_->check_list(list_statement(moved)).value().empty());
  ASSERT_TRUE(publish_list(moved));
  EXPECT_THAT(judge(list(3)), FailsWith(Code::field_not_allowed));
  EXPECT_THAT(judge(list(3, loose)), IsOk());
  ASSERT_TRUE(publish_list(list(3, loose)));
  EXPECT_FALSE(is_stored(both_)) << "no list needs it any more";
}

TEST_F(HeldBatches, AClientPushesOutOnlyItsOwn) {
  const auto flood = [&](std::uint8_t client) {
    for (std::uint8_t i = 0; i < statement::max_offered_batches; ++i)
      ASSERT_TRUE(publish_batch(batch_of(8, {{i, end_}}), client));
  };
  ASSERT_TRUE(publish_batch(both_, 1));
  flood(2);
  EXPECT_THAT(judge(naming_), IsOk());
  flood(1);
  EXPECT_THAT(judge(naming_), FailsWith(Code::batch_missing));
}

TEST_F(HeldBatches, ARootHasOnlySoManyCertificatesRevoked) {
  limits_.certificates_of_a_root = 2;
  reopen();
  ASSERT_TRUE(publish_batch(both_));
  EXPECT_THAT(judge(naming_), IsOk());
  const Bytes three = batch_of(9, {{1, end_}, {2, end_}, {3, end_}});
  ASSERT_TRUE(publish_batch(three));
  EXPECT_THAT(judge(list(1, {batch_entry(three)})), FailsWith(Code::list_full));
}

TEST_F(HeldBatches, AListThatWasRolledBackRevokesNothing) {
  ASSERT_TRUE(publish_batch(both_));
  const Bytes payload = bytes_of_json(naming_);
  const auto signature =
      root_key(revocation_root).sign(statement::pae(statement::revocation_type, payload));
  ASSERT_TRUE(database_->begin());
  ASSERT_TRUE(trust_store_->take({std::string(statement::revocation_type),
                                  payload,
                                  {Bytes(signature.begin(), signature.end())}}));
  EXPECT_TRUE(is_revoked(1));
  database_->roll_back();
  EXPECT_FALSE(is_revoked(1));
}

}  // namespace
}  // namespace quorate::testing
