// Who stands on the list that counts.

#include <set>

#include "crypto/base/hex.h"
#include "proto/ssh/ssh_certificate.h"
#include "tests/node/revocation/fixture.h"

namespace quorate::testing {
namespace {

using nlohmann::json;
using statement::RevocationType;

using Revoked = HoldingsTest;

Statement certificate_for(const ssh::PublicKey& subject) {
  ssh::CertificateFields fields{
      ssh::CertificateType::user, subject.blob(), "alice", {"alice"}, start, start + 60, {}, {}};
  return {statement::Kind::ssh_user,
          root_id(ssh_root),
          "ssh-users",
          "",
          {},
          start,
          start + 3600,
          fields};
}

TEST_F(Revoked, NobodyWithoutAList) {
  EXPECT_EQ(trust_store_->revocation().value(), 0u);
  EXPECT_FALSE(trust_store_->list_is_stale(start + 100 * day).value());
  EXPECT_FALSE(trust_store_->is_revoked(RevocationType::person, "alice").value());
  EXPECT_FALSE(trust_store_->counting_list().value().has_value());
}

TEST_F(Revoked, TypeAndValueAreComparedExactly) {
  ASSERT_TRUE(publish_list(list(1, {entry("person", "alice", start)})));
  EXPECT_TRUE(trust_store_->is_revoked(RevocationType::person, "alice").value())
      << "until says when it may go, and it has not gone";
  EXPECT_FALSE(trust_store_->is_revoked(RevocationType::person, "Alice").value());
  EXPECT_FALSE(trust_store_->is_revoked(RevocationType::person, "alice ").value());
  EXPECT_FALSE(trust_store_->is_revoked(RevocationType::request, "alice").value());
}

TEST_F(Revoked, WhatTheNewestListLeavesOutIsFreeAgain) {
  ASSERT_TRUE(publish_list(list(1, {entry("person", "alice", start)})));
  ASSERT_TRUE(publish_list(list(2)));
  EXPECT_FALSE(trust_store_->is_revoked(RevocationType::person, "alice").value());
}

TEST_F(Revoked, ApprovedIsNotYetRevoked) {
  ASSERT_TRUE(approve(list_statement(list(1, {entry("person", "alice", start + day)}))));
  EXPECT_FALSE(trust_store_->is_revoked(RevocationType::person, "alice").value());
}

TEST_F(Revoked, ListIsStaleFromItsNextUpdateOn) {
  ASSERT_TRUE(publish_list(list(1)));
  const std::uint64_t next_update = start + 100 + day;
  EXPECT_FALSE(trust_store_->list_is_stale(next_update - 1).value());
  EXPECT_TRUE(trust_store_->list_is_stale(next_update).value());
}

TEST_F(Revoked, ListOfTheBundleCountsAndBothAreHeeded) {
  ASSERT_TRUE(publish_bundle(first_bundle()));
  ASSERT_TRUE(publish_list(list(7, {entry("person", "alice", start)})));
  EXPECT_EQ(trust_store_->revocation().value(), 7u) << "where it has no list of the bundle's root";
  ASSERT_TRUE(publish_list(list(2, {entry("person", "bob", start)}), other_root));
  EXPECT_EQ(trust_store_->revocation().value(), 2u);
  EXPECT_EQ(trust_store_->counting_list().value()->root_id, root_id(other_root));
  EXPECT_TRUE(trust_store_->is_revoked(RevocationType::person, "alice").value());
  EXPECT_TRUE(trust_store_->is_revoked(RevocationType::person, "bob").value());
}

TEST_F(Revoked, ListOfTheBundleHasTheNameThatItSays) {
  ASSERT_TRUE(publish_bundle(first_bundle()));
  json renamed = list(1);
  renamed["list"] = "persons";
  EXPECT_THAT(publish_list(renamed, other_root), FailsWith(Code::field_not_allowed));
}

TEST_F(Revoked, ListThatTheBundleNoLongerNamesDoesNotCount) {
  ASSERT_TRUE(publish_bundle(first_bundle()));
  ASSERT_TRUE(publish_list(list(1), other_root));
  EXPECT_EQ(trust_store_->revocation().value(), 1u);
  json renamed = next_bundle(first_bundle());
  renamed["revocation"]["list"] = "persons";
  ASSERT_TRUE(publish_bundle(renamed));
  EXPECT_EQ(trust_store_->revocation().value(), 0u);
}

TEST_F(Revoked, RootOfABundleIsHeededAlsoAfterThatHasExpired) {
  ASSERT_TRUE(publish_bundle(first_bundle()));
  set_time(start + 30 * day);
  EXPECT_THAT(publish_list(list(1, {entry("person", "alice", now_ + day)}), other_root), IsOk());
  EXPECT_TRUE(trust_store_->is_revoked(RevocationType::person, "alice").value());
}

TEST_F(Revoked, EntryThatHasEndedCountsOnlyUntilItsListIsOverdue) {
  const std::uint64_t next_update = start + 100 + day;
  ASSERT_TRUE(publish_list(
      list(1, {entry("person", "alice", start), entry("person", "bob", next_update + 1)})));
  set_time(next_update - 1);
  EXPECT_TRUE(trust_store_->is_revoked(RevocationType::person, "alice").value());
  set_time(next_update);
  EXPECT_FALSE(trust_store_->is_revoked(RevocationType::person, "alice").value());
  EXPECT_TRUE(trust_store_->is_revoked(RevocationType::person, "bob").value());
}

TEST_F(Revoked, RootIsHeededFromTheOperatorsWordUntilHeForgetsItForGood) {
  const json revoking = list(1, {entry("person", "alice", now_ + day)});
  const ssh::PublicKey key = ssh::PublicKey::of(root_key(other_root).public_key());
  EXPECT_THAT(publish_list(revoking, other_root), FailsWith(Code::signature_invalid));
  run([&] { return trust_store_->trust_list_root(key); });
  ASSERT_THAT(publish_list(revoking, other_root), IsOk());
  reopen();
  EXPECT_TRUE(trust_store_->is_revoked(RevocationType::person, "alice").value());
  run([&]() -> Status {
    EXPECT_TRUE(trust_store_->forget_lists(root_id(other_root)).value());
    return Done{};
  });
  EXPECT_FALSE(trust_store_->is_revoked(RevocationType::person, "alice").value());
  reopen();
  ASSERT_TRUE(publish_bundle(first_bundle())) << "it names that root";
  EXPECT_THAT(publish_list(revoking, other_root), FailsWith(Code::unknown_root));
  EXPECT_THAT(trust_store_->trust_list_root(key), FailsWith(Code::field_not_allowed));
}

TEST_F(Revoked, WhatIsHeededHasOneHash) {
  const auto trusted = [&] { return trust_store_->trusted().value(); };
  EXPECT_EQ(trusted(), statement::Hash{});
  ASSERT_TRUE(approve(list_statement(list(1))));
  EXPECT_EQ(trusted(), statement::Hash{}) << "approved is not heeded";
  std::set<statement::Hash> seen = {trusted()};
  const auto is_new = [&] { return seen.insert(trusted()).second; };
  ASSERT_TRUE(publish_list(list(1)));
  EXPECT_TRUE(is_new());
  ASSERT_TRUE(publish_list(list(1, {entry("person", "alice", start)})));
  EXPECT_TRUE(is_new()) << "another of that number";
  ASSERT_TRUE(publish_list(list(3)));
  EXPECT_TRUE(is_new());
  ASSERT_TRUE(publish_list(list(2)));
  EXPECT_FALSE(is_new()) << "older than the newest";
  ASSERT_TRUE(publish_bundle(first_bundle()));
  EXPECT_FALSE(is_new()) << "names a root without a list";
  ASSERT_TRUE(publish_list(list(1), other_root));
  EXPECT_TRUE(is_new());
  reopen();
  EXPECT_FALSE(is_new());
}

TEST_F(Revoked, StatementIsLookedThrough) {
  const Statement certificate = certificate_for(ssh::PublicKey::of(root_key(9).public_key()));
  const statement::RequestId id{7};
  const std::string serial = to_hex(certificate.root_id) + ":" +
                             std::to_string(ssh::derived_serial(certificate.root_id, id));
  const std::string fingerprint = ssh::PublicKey::of(root_key(9).public_key()).fingerprint();
  EXPECT_TRUE(trust_store_->check_revoked(certificate, id));
  std::uint64_t number = 0;
  for (const json& item : {entry("key", fingerprint, 0), entry("request", to_hex(id), 0),
                           entry("serial", serial, 0)}) {
    ASSERT_TRUE(publish_list(list(++number, {item})));
    EXPECT_THAT(trust_store_->check_revoked(certificate, id), FailsWith(Code::revoked)) << item;
  }
  ASSERT_TRUE(publish_list(list(++number, {entry("request", to_hex(root_id(1)), 0)})));
  EXPECT_TRUE(trust_store_->check_revoked(certificate, id));
}

}  // namespace
}  // namespace quorate::testing
