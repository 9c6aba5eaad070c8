// From the file that people write to the bundle that roots sign, and back.

#include "client/revocation/next_bundle.h"

#include <gtest/gtest.h>

#include "tests/support/signed_trust.h"

namespace quorate::revocation {
namespace {

using testing::numbered_key;

constexpr std::uint64_t now = testing::trust_start;

// What a client knows of a root, as far as a bundle says it.
ceremony::EpochRecord known_root(const std::string& name, const std::string& purpose,
                                 std::uint8_t key) {
  ceremony::EpochRecord record;
  record.root = name;
  record.purpose = purpose;
  record.members.epoch = 1;
  record.members.threshold = 2;
  for (std::uint8_t member = 1; member <= 3; ++member) {
    record.members.members.push_back(
        {frost::Identifier::make(member).value(),
         numbered_key(static_cast<std::uint8_t>(100 + member)).public_key()});
  }
  record.commitments() = {numbered_key(key).public_key()};
  return record;
}

const std::vector<ceremony::EpochRecord>& known() {
  static const std::vector<ceremony::EpochRecord> roots = {
      known_root("revocations", "revocation", testing::revocation_key),
      known_root("trust", "bundle", testing::trust_key)};
  return roots;
}

Result<Bytes> make(const std::string& text, const attestation::TrustChain::Link* before = nullptr) {
  return next_bundle(text, "trust.toml",
                     {before, known(),
                      [](const std::string& path) -> Result<std::string> {
                        return fail(Code::io, "there is no " + path);
                      },
                      now});
}

TEST(NextBundle, TheFirstDraftIsABundleAsItIs) {
  const std::string text = draft(nullptr, known(), "demo");
  const auto payload = make(text);
  ASSERT_TRUE(payload.has_value()) << payload.error().message << "\n" << text;
  const statement::BundleContents bundle = statement::parse_bundle(*payload).value();
  EXPECT_EQ(bundle.version, 1u);
  EXPECT_EQ(bundle.revocation_root, "revocations");
  EXPECT_TRUE(bundle.update.is_met({"trust"}));
  EXPECT_EQ(bundle.find("trust")->threshold, 2u);
  EXPECT_EQ(bundle.find("trust")->members.size(), 3u);
  EXPECT_EQ(bundle.expires, now + 90 * testing::trust_day);
}

TEST(NextBundle, ADraftOfTheNewestSaysAllThatItSays) {
  const Bytes first = make(draft(nullptr, known(), "demo")).value();
  attestation::TrustChain chain(statement::bundle_hash(first));
  ASSERT_TRUE(chain.take(testing::signed_bundle(nlohmann::json::parse(std::string(text_of(first))),
                                                {testing::trust_key})));
  const attestation::TrustChain::Link& before = chain.links().back();
  const Bytes second = make(draft(&before, known(), "demo"), &before).value();
  EXPECT_TRUE(chain.take(testing::signed_bundle(nlohmann::json::parse(std::string(text_of(second))),
                                                {testing::trust_key})));
  auto expected = nlohmann::json::parse(std::string(text_of(first)));
  expected["version"] = 2;
  expected["prev"] = to_hex(before.hash);
  EXPECT_EQ(nlohmann::json::parse(std::string(text_of(second))), expected);
}

TEST(NextBundle, RootsOfOthersAreWrittenOut) {
  const std::string others =
      "\n[[root]]\nname = \"oncall\"\noperator = \"ops\"\ntype = \"ssh\"\nkey = \"" +
      ssh::PublicKey::of(numbered_key(9).public_key()).line("oncall") + "\"\n";
  const auto payload = make(draft(nullptr, known(), "demo") + others);
  ASSERT_TRUE(payload.has_value()) << payload.error().message;
  EXPECT_EQ(statement::parse_bundle(*payload).value().find("oncall")->type,
            statement::TrustRoot::Type::ssh);
}

TEST(NextBundle, WhatOthersWroteDoesNotSteerTheTerminal) {
  nlohmann::json proposed = testing::trust_bundle();
  proposed["roots"][0]["operator"] =
      "ops\xc2\x9b"
      "2J\xe2\x80\xae";  // clears the screen; right to left
  const std::string text = on_screen({testing::signed_bundle(proposed), {}, {}});
  EXPECT_NE(text.find("ops??2J???"), std::string::npos) << text;
  EXPECT_NE(text.find("\nname = \"trust\"\n"), std::string::npos) << text;
}

TEST(NextBundle, MistakesSayWhere) {
  const std::string good = draft(nullptr, known(), "demo");
  struct Case {
    std::string text;
    std::string said;
  };
  const std::vector<Case> cases = {
      {good + "\n[[root]]\nname = \"nobody\"\noperator = \"ops\"\n", "nobody"},
      {good + "\n[[root]]\nname = \"x\"\noperator = \"ops\"\ntype = \"ssh\"\n", "key"},
      {good + "\n[[root]]\nname = \"trust\"\noperator = \"ops\"\n", "roots must be sorted"},
      {good + "\n[nonsense]\n", "nonsense"},
      {"life = \"90d\"\n", "update"},
      {"update = \"nobody\"\n" + good.substr(good.find("\n[revocation]")), "nobody"},
      {good + "\n[[root]]\nname = \"idp\"\noperator = \"ops\"\ntype = \"oidc\"\n"
              "issuer = \"https://id.example\"\naudience = \"q\"\njwks = \"keys.json\"\n",
       "keys.json"},
  };
  for (const Case& one : cases) {
    const auto made = make(one.text);
    ASSERT_FALSE(made.has_value()) << one.text;
    EXPECT_NE(made.error().message.find(one.said), std::string::npos) << made.error().message;
  }
}

TEST(NextBundle, ADraftHasTheMembersThatARootHasNow) {
  const Bytes first = make(draft(nullptr, known(), "demo")).value();
  const attestation::TrustChain::Link before{
      {"", first, {}}, statement::parse_bundle(first).value(), statement::bundle_hash(first)};
  std::vector<ceremony::EpochRecord> reshared = known();
  reshared.back().members.members.pop_back();
  const auto next =
      statement::parse_bundle(make(draft(&before, reshared, "demo"), &before).value());
  EXPECT_EQ(next.value().find("trust")->members.size(), 2u);
  EXPECT_EQ(next.value().find("revocations")->members.size(), 3u);
}

}  // namespace
}  // namespace quorate::revocation
