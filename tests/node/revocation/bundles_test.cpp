// Bundles: a chain, one payload of each version, and what happens when there are two.

#include <gmock/gmock.h>

#include "crypto/base/hex.h"
#include "tests/node/revocation/fixture.h"

namespace quorate::testing {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;

using Bundles = HoldingsTest;

struct BundleCase {
  const char* name;
  std::function<void(json&)> spoil;
  std::optional<Code> code;
};

TEST_F(Bundles, FirstNeedsNoneBefore) {
  EXPECT_THAT(approve(bundle_statement(first_bundle())), IsOk());
  EXPECT_THAT(trust_store_->may_sign(bundle_statement(next_bundle(first_bundle()))),
              FailsWith(Code::field_not_allowed))
      << "approved is not held";
}

TEST_F(Bundles, PromiseNoThresholdOfAnImportedRoot) {
  json asked = first_bundle();
  asked["roots"][0].update(
      {{"t", 2}, {"members", json::array({to_hex(root_id(8)), to_hex(root_id(9))})}});
  EXPECT_THAT(trust_store_->may_sign(bundle_statement(asked)), IsOk());
  trust_store_->know_roots({{root_id(other_root), {"others", "file", true}}});
  EXPECT_THAT(trust_store_->may_sign(bundle_statement(asked)), FailsWith(Code::field_not_allowed));
  asked["roots"][0].update({{"t", 1}, {"members", json::array({to_hex(root_id(other_root))})}});
  EXPECT_THAT(trust_store_->may_sign(bundle_statement(asked)), IsOk());
}

TEST_F(Bundles, NextIsSignedOnlyWhereItFits) {
  ASSERT_TRUE(publish_bundle(first_bundle()));
  const std::vector<BundleCase> cases = {
      {"as it should be", [](json&) {}, std::nullopt},
      {"a gap", [](json& b) { b["version"] = 3; }, Code::field_not_allowed},
      {"version 1 again", [](json& b) { b["version"] = 1, b["prev"] = std::string(64, '0'); },
       Code::field_not_allowed},
      {"prev of something else", [](json& b) { b["prev"] = std::string(64, '1'); },
       Code::field_not_allowed},
      {"no prev", [](json& b) { b["prev"] = std::string(64, '0'); }, Code::malformed},
      {"no bundle", [](json& b) { b.erase("rules"); }, Code::malformed},
  };
  for (const BundleCase& item : cases) {
    json asked = next_bundle(first_bundle());
    item.spoil(asked);
    EXPECT_EQ(code_of(trust_store_->may_sign(bundle_statement(asked))), item.code) << item.name;
  }
}

TEST_F(Bundles, TimesFitTheStatement) {
  Statement asked = bundle_statement(first_bundle());
  EXPECT_TRUE(trust_store_->may_sign(asked));
  asked.not_before = start - 1;  // issued in its future
  EXPECT_THAT(trust_store_->may_sign(asked), FailsWith(Code::field_not_allowed));
  asked.not_before = start + 30 * day - 1;
  EXPECT_TRUE(trust_store_->may_sign(asked));
  asked.not_before = start + 30 * day;  // has expired
  EXPECT_THAT(trust_store_->may_sign(asked), FailsWith(Code::field_not_allowed));
}

TEST_F(Bundles, OneVersionHasOnePayloadUntilTheOperatorFreesIt) {
  ASSERT_TRUE(approve(bundle_statement(first_bundle())));
  reopen();
  Statement again = bundle_statement(first_bundle());
  again.nonce = {1};
  EXPECT_THAT(approve(again), IsOk()) << "under a new request";
  json other = first_bundle();
  other["expires"] = start + 29 * day;
  const Status second = trust_store_->may_sign(bundle_statement(other));
  ASSERT_THAT(second, FailsWith(Code::field_not_allowed));
  EXPECT_THAT(second.error().message, HasSubstr("bundle free"));
  run([&]() -> Status {
    EXPECT_THAT(trust_store_->remember(bundle_statement(other)),
                FailsWith(Code::field_not_allowed));
    EXPECT_FALSE(trust_store_->free_bundle(2).value());
    EXPECT_TRUE(trust_store_->free_bundle(1).value());
    return Done{};
  });
  EXPECT_THAT(approve(bundle_statement(other)), IsOk());
  EXPECT_THAT(trust_store_->may_sign(bundle_statement(first_bundle())),
              FailsWith(Code::field_not_allowed));
}

TEST_F(Bundles, WhatIsPublishedFreesNothing) {
  ASSERT_TRUE(publish_bundle(first_bundle()));
  json other = first_bundle();
  other["expires"] = start + 29 * day;
  EXPECT_THAT(trust_store_->may_sign(bundle_statement(other)), FailsWith(Code::field_not_allowed));
  EXPECT_THAT(trust_store_->may_sign(bundle_statement(first_bundle())), IsOk());
}

// --- what is published

TEST_F(Bundles, FirstIsVouchedForByARootThatTheNodeKnows) {
  // Whoever makes a bundle may write any update rule into it.
  json forged = first_bundle();
  forged["rules"]["update"] = "others";
  EXPECT_THAT(publish_bundle(forged, {other_root}), FailsWith(Code::signature_invalid));
  EXPECT_THAT(publish_bundle(forged, {bundle_root}), FailsWith(Code::signature_invalid))
      << "its own rule counts as well";
  EXPECT_THAT(publish_bundle(forged, {other_root, ssh_root}), FailsWith(Code::signature_invalid))
      << "its root is for something else";
  EXPECT_THAT(publish_bundle(first_bundle(), {}), FailsWith(Code::signature_invalid));
  EXPECT_THAT(publish_bundle(next_bundle(first_bundle())), FailsWith(Code::field_not_allowed));
  trust_store_->know_roots({});
  EXPECT_THAT(publish_bundle(first_bundle()), FailsWith(Code::unknown_root));
}

TEST_F(Bundles, FirstMayBeTheOneThatTheOperatorTrusts) {
  trust_store_->know_roots({});
  const json second = next_bundle(first_bundle());
  run([&] { return trust_store_->trust_bundle(statement::bundle_hash(bytes_of_json(second))); });
  EXPECT_THAT(publish_bundle(first_bundle()), FailsWith(Code::field_not_allowed));
  EXPECT_THAT(publish_bundle(second, {other_root}), FailsWith(Code::signature_invalid));
  EXPECT_EQ(publish_bundle(second).value().number, 2u);
  EXPECT_EQ(publish_bundle(next_bundle(second)).value().number, 3u);
}

TEST_F(Bundles, ChainIsSignedAsBothSay) {
  ASSERT_TRUE(publish_bundle(first_bundle()));
  json second = next_bundle(first_bundle());
  const json incomers = {{"key", to_hex(root_id(new_root))},
                         {"name", "incomers"},
                         {"operator", "ops"},
                         {"type", "ed25519"}};
  second["roots"] = json::array({incomers, second["roots"][0], second["roots"][1]});
  second["rules"]["update"] = "incomers";
  EXPECT_THAT(publish_bundle(second, {bundle_root}), FailsWith(Code::signature_invalid))
      << "by the old rule alone";
  EXPECT_THAT(publish_bundle(second, {new_root}), FailsWith(Code::signature_invalid))
      << "by the new rule alone";
  EXPECT_EQ(publish_bundle(second, {new_root, bundle_root}).value().number, 2u);
  EXPECT_EQ(publish_bundle(second, {new_root, bundle_root}).value().number, 2u) << "again";
  EXPECT_EQ(publish_bundle(next_bundle(second), {new_root}).value().number, 3u);
  EXPECT_EQ(publish_bundle(first_bundle()).value().number, 3u) << "an old one, known";
  reopen();
  EXPECT_EQ(held(0).newest, 3u);
  EXPECT_EQ(held(0).envelope.value().payload, bytes_of_json(next_bundle(second)));
  EXPECT_EQ(held(1).envelope.value().payload, bytes_of_json(first_bundle()))
      << "whoever is behind walks through every version";
  EXPECT_EQ(held(4).count, 0u);
}

TEST_F(Bundles, ChainHasNoGapsAndFits) {
  ASSERT_TRUE(publish_bundle(first_bundle()));
  const json second = next_bundle(first_bundle());
  EXPECT_THAT(publish_bundle(next_bundle(second)), FailsWith(Code::field_not_allowed)) << "a gap";
  json spoilt = second;
  spoilt["prev"] = std::string(64, 'a');
  EXPECT_THAT(publish_bundle(spoilt), FailsWith(Code::field_not_allowed));
  EXPECT_EQ(publish_bundle(second).value().number, 2u);
}

TEST_F(Bundles, OneSignatureTwiceIsOneRoot) {
  json strict = first_bundle();
  strict["rules"]["update"] = "2 of (others, trust)";
  EXPECT_THAT(publish_bundle(strict, {bundle_root, bundle_root}),
              FailsWith(Code::signature_invalid));
  EXPECT_THAT(publish_bundle(strict, {bundle_root, other_root}), IsOk());
}

TEST_F(Bundles, TwoPayloadsOfOneVersionStopEverything) {
  ASSERT_TRUE(publish_bundle(first_bundle()));
  const json second = next_bundle(first_bundle());
  ASSERT_TRUE(approve(bundle_statement(second)));
  ASSERT_TRUE(publish_bundle(second));
  json other = second;
  other["expires"] = start + 29 * day;
  EXPECT_THAT(publish_bundle(other, {other_root}), FailsWith(Code::signature_invalid))
      << "anybody could claim a split";
  const Taken taken = publish_bundle(other).value();
  EXPECT_EQ(taken.number, 2u);
  EXPECT_THAT(taken.alarm, HasSubstr("two bundles of version 2"));
  reopen();
  EXPECT_EQ(held(2).count, 2u) << "the proof is for everybody";
  EXPECT_EQ(held(2, 1).envelope.value().payload, bytes_of_json(other));
  EXPECT_THAT(trust_store_->may_sign(bundle_statement(next_bundle(second))),
              FailsWith(Code::field_not_allowed));
  EXPECT_THAT(publish_bundle(next_bundle(second)), FailsWith(Code::field_not_allowed));
  EXPECT_THAT(publish_bundle(second), FailsWith(Code::field_not_allowed));
  run([&]() -> Status {
    EXPECT_TRUE(trust_store_->free_bundle(2).value());
    return Done{};
  });
  EXPECT_EQ(held(0).newest, 1u);
  EXPECT_THAT(approve(bundle_statement(other)), IsOk()) << "nor is the approval left";
  EXPECT_EQ(publish_bundle(other).value().number, 2u);
  EXPECT_THAT(trust_store_->may_sign(bundle_statement(next_bundle(other))), IsOk());
}

}  // namespace
}  // namespace quorate::testing
