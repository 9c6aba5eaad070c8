// Of which list a node lets a CRL be made.

#include "proto/statement/x509.h"
#include "proto/x509/key.h"
#include "tests/node/revocation/fixture.h"
#include "tests/support/known_answers.h"

namespace quorate::testing {

namespace {

class Crls : public HoldingsTest {
 protected:
  // Roots 1 and 2 both sign lists.
  Crls() {
    trust_store_->know_roots(
        {{root_id(1), {"first", "revocation"}}, {root_id(2), {"second", "revocation"}}});
  }

  static x509::Issuer issuer() {
    const nlohmann::json all = known_answers("x509.json");
    return x509::Issuer::of(x509::key_of(bytes(all["roots"]["ed25519"]["spki"])).value(),
                            bytes(all["terms"]["ed25519"]))
        .value();
  }
  static Statement crl_statement(const nlohmann::json& named, statement::Kind kind) {
    const statement::Crl body{root_id(1), named["number"],
                              statement::list_document(bytes_of_json(named))};
    return {kind, root_id(9), "tls", "", {}, start, start + 2 * day, body};
  }
  Result<Bytes> ask_for(const nlohmann::json& named, statement::Kind kind = statement::Kind::crl) {
    return trust_store_->crl_to_be_signed(crl_statement(named, kind), issuer());
  }
};

class RefusedCrls : public Crls, public ::testing::WithParamInterface<std::size_t> {};

// The vectors' revocation roots are 0101… and 0202…, which have no keys: ours stand in for them.
TEST_P(RefusedCrls, HasTheCodeOfTheVectors) {
  const nlohmann::json one = known_answers("x509.json", "refused_crls").at(GetParam());
  Statement asked = statement::decode(bytes(one["statement"])).value();
  statement::RootId& list_root = std::get<statement::Crl>(asked.body).list_root;
  list_root = root_id(list_root[0]);
  set_time(asked.not_before);
  for (const auto& [root, payload] : one["held"].items()) {
    ASSERT_THAT(publish_list(nlohmann::json::parse(payload.get<std::string>()), bytes(root)[0]),
                IsOk());
  }
  const Result<Bytes> refused = trust_store_->crl_to_be_signed(asked, issuer());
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
  ASSERT_THAT(publish_list(list(1, {certificate_entry(8, 0x4a, now_ + day),
                                    entry("person", "mallory", now_ + day)}),
                           2),
              IsOk());
  EXPECT_THAT(ask_for(list(1)), IsOk());
  ASSERT_THAT(publish_list(list(2, {certificate_entry(9, 0x4a, now_ + 1)}), 2), IsOk());
  EXPECT_THAT(ask_for(list(1)), FailsWith(Code::field_not_allowed));
  set_time(now_ + 1);
  EXPECT_THAT(ask_for(list(1)), IsOk());
}

TEST_F(Crls, OfTwoListsWithOneNumberNeitherGivesOne) {
  const nlohmann::json other = list(1, {certificate_entry(9, 0x4a, now_ + day)});
  ASSERT_THAT(publish_list(list(1), 1), IsOk());
  ASSERT_THAT(publish_list(other, 1), IsOk());
  EXPECT_THAT(ask_for(list(1)), FailsWith(Code::field_not_allowed));
  EXPECT_THAT(ask_for(other), FailsWith(Code::field_not_allowed));
}

TEST_F(Crls, AListThatForgetsACertificateOfAnOlderOneGivesNone) {
  ASSERT_THAT(publish_list(list(1, {certificate_entry(9, 1, now_ + day)}), 1), IsOk());
  ASSERT_THAT(publish_list(list(2), 1), IsOk());
  EXPECT_THAT(ask_for(list(2)), FailsWith(Code::field_not_allowed));
}

TEST_F(Crls, ALongOneIsBuiltAheadOnceAndStillJudgedWhenItIsSigned) {
  const auto kind = statement::Kind::crl_with_batches;
  ASSERT_THAT(publish_list(list(1), 1), IsOk());
  EXPECT_FALSE(trust_store_->has_long_list());
  const Bytes batch = batch_of(9, {{1, now_ + day}});
  ASSERT_THAT(publish_batch(batch), IsOk());
  const nlohmann::json named = list(2, {batch_entry(batch)});
  ASSERT_THAT(publish_list(named, 1), IsOk());
  EXPECT_TRUE(trust_store_->has_long_list());
  const Bytes built_at_once = ask_for(named, kind).value();

  Statement asked = crl_statement(named, kind);
  const containers::Finish finish = trust_store_->job_for_crl(asked, issuer()).value()();
  finish();
  ++asked.not_after;
  EXPECT_FALSE(trust_store_->job_for_crl(asked, issuer()));
  EXPECT_EQ(ask_for(named, kind).value(), built_at_once);
  EXPECT_THAT(ask_for(named), FailsWith(Code::field_not_allowed));

  ASSERT_THAT(publish_list(list(1, {certificate_entry(9, 2, now_ + day)}), 2), IsOk());
  trust_store_->job_for_crl(asked, issuer()).value()()();
  EXPECT_THAT(ask_for(named, kind), FailsWith(Code::field_not_allowed)) << "it lacks that one";
}

TEST_F(Crls, BatchesAndTheClocksMarkNeedTheKindThatOlderNodesRefuse) {
  const Bytes ours = batch_of(9, {{1, now_ + day}});
  const Bytes theirs = batch_of(8, {{1, now_ + day}});
  ASSERT_THAT(publish_batch(theirs), IsOk());
  const nlohmann::json plain = list(1, {batch_entry(theirs)});
  ASSERT_THAT(publish_list(plain, 1), IsOk());
  EXPECT_THAT(ask_for(plain), IsOk()) << "the batch is of another root";

  ASSERT_THAT(publish_batch(ours), IsOk());
  for (const nlohmann::json& named :
       {list(2, {entry("person", "X509:CLOCK", start)}), list(3, {batch_entry(ours)})}) {
    ASSERT_THAT(publish_list(named, 1), IsOk());
    EXPECT_THAT(ask_for(named), FailsWith(Code::field_not_allowed));
    EXPECT_THAT(ask_for(named, statement::Kind::crl_with_batches), IsOk());
  }
}

}  // namespace

}  // namespace quorate::testing
