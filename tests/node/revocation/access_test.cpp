// Access statements: `rev` is this node's own newest list, or was when they were written.

#include "crypto/base/hex.h"
#include "tests/node/revocation/fixture.h"

namespace quorate::testing {
namespace {

using nlohmann::json;

using AccessRules = HoldingsTest;

constexpr std::uint64_t long_after = start + day;  // every list here

Statement access(const std::string& list, std::uint64_t number, std::uint64_t issued = long_after) {
  const std::string fingerprint = ssh::PublicKey::of(root_key(9).public_key()).fingerprint();
  const json payload = {{"act", "login"},
                        {"aud", {"gw"}},
                        {"bundle", {{"sha256", std::string(64, '1')}, {"version", 1}}},
                        {"cnf", {{"ssh", fingerprint}}},
                        {"ev", json::array()},
                        {"exp", issued + 300},
                        {"iat", issued},
                        {"jti", std::string(32, '0')},
                        {"nbf", issued},
                        {"pol", {{"name", "p"}, {"sha256", std::string(64, '2')}}},
                        {"res", "ssh://db1"},
                        {"rev", {{"list", list}, {"number", number}}},
                        {"sub", {{"id", "alice"}}},
                        {"v", 1}};
  return {statement::Kind::access,
          root_id(8),
          "access",
          "",
          {},
          issued,
          issued + 300,
          statement::Access{bytes_of_json(payload)}};
}

TEST_F(AccessRules, WithoutAListTheNumberIsZero) {
  EXPECT_TRUE(trust_store_->may_sign(access("people", 0)));
  EXPECT_THAT(trust_store_->may_sign(access("people", 1)), FailsWith(Code::field_not_allowed));
  ASSERT_TRUE(publish_bundle(first_bundle()));
  EXPECT_TRUE(trust_store_->may_sign(access("people", 0)));
  EXPECT_THAT(trust_store_->may_sign(access("persons", 0)), FailsWith(Code::field_not_allowed));
}

TEST_F(AccessRules, ListAndNumberAreTheNewestHeld) {
  ASSERT_TRUE(publish_list(list(3)));
  EXPECT_TRUE(trust_store_->may_sign(access("people", 3)));
  EXPECT_THAT(trust_store_->may_sign(access("people", 2)), FailsWith(Code::field_not_allowed));
  EXPECT_THAT(trust_store_->may_sign(access("people", 4)), FailsWith(Code::field_not_allowed));
  EXPECT_THAT(trust_store_->may_sign(access("people", 0)), FailsWith(Code::field_not_allowed));
  EXPECT_THAT(trust_store_->may_sign(access("persons", 3)), FailsWith(Code::field_not_allowed));
}

TEST_F(AccessRules, TheListBeforeItWillDoInWhatWasWrittenBeforeAnybodyCouldKnowOfIt) {
  const json newest = list(3);
  ASSERT_TRUE(publish_list(newest));
  const std::uint64_t issued = newest.at("issued").get<std::uint64_t>();
  for (const std::uint64_t number : {2U, 3U}) {
    EXPECT_TRUE(trust_store_->may_sign(access("people", number, issued - 200)));
    EXPECT_TRUE(trust_store_->may_sign(access("people", number, issued + 60)));
  }
  const auto refused = [&](const Statement& statement) {
    return code_of(trust_store_->may_sign(statement)) == Code::field_not_allowed;
  };
  EXPECT_TRUE(refused(access("people", 2, issued + 61)));
  // Or whoever keeps all later lists from a gateway could go on showing it the number that it has.
  EXPECT_TRUE(refused(access("people", 1, issued - 200)));
  EXPECT_TRUE(refused(access("people", 4, issued)));
  EXPECT_TRUE(refused(access("persons", 2, issued)));
}

TEST_F(AccessRules, NamesWhoIsRevoked) {
  const Statement asked = access("people", 1);
  const statement::RequestId id{7};
  const std::string fingerprint = ssh::PublicKey::of(root_key(9).public_key()).fingerprint();
  EXPECT_TRUE(trust_store_->check_revoked(asked, id));
  ASSERT_TRUE(publish_list(list(1, {entry("person", "alice", start)})));
  EXPECT_THAT(trust_store_->check_revoked(asked, id), FailsWith(Code::revoked));
  ASSERT_TRUE(publish_list(list(2, {entry("key", fingerprint, start)})));
  EXPECT_THAT(trust_store_->check_revoked(asked, id), FailsWith(Code::revoked));
  ASSERT_TRUE(publish_list(list(3, {entry("person", "bob", start)})));
  EXPECT_TRUE(trust_store_->check_revoked(asked, id));
}

TEST_F(AccessRules, SplitChainStopsThem) {
  ASSERT_TRUE(publish_bundle(first_bundle()));
  json other = first_bundle();
  other["expires"] = start + 29 * day;
  ASSERT_TRUE(publish_bundle(other));
  EXPECT_THAT(trust_store_->may_sign(access("people", 0)), FailsWith(Code::field_not_allowed));
}

}  // namespace
}  // namespace quorate::testing
