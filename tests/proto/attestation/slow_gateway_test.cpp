// Against a second evaluator that shares no line with the first.

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "tests/support/slow_gateway_fixture.h"

namespace quorate::attestation {
namespace {

using nlohmann::json;
using testing::GatewayFixture;
using testing::quorum_names;
using testing::SlowRule;
using Names = std::vector<std::string>;

// Of these names, each once.
SlowRule any_rule(std::vector<std::string> names, int depth) {
  if (names.size() == 1 && (depth == 0 || *rc::gen::arbitrary<bool>())) return {names.front()};
  SlowRule out;
  while (!names.empty()) {
    const auto size = *rc::gen::inRange<std::size_t>(1, names.size() + 1);
    const auto begin = names.end() - static_cast<std::ptrdiff_t>(size);
    const std::vector<std::string> part(begin, names.end());
    names.erase(begin, names.end());
    if (depth > 0) {
      out.parts.push_back(any_rule(part, depth - 1));
    } else {
      for (const std::string& name : part) out.parts.push_back({name});
    }
  }
  out.needed = *rc::gen::inRange<std::size_t>(1, out.parts.size() + 1);
  return out;
}

Names some_of(const Names& names) {
  Names out;
  for (const std::string& name : names) {
    if (*rc::gen::arbitrary<bool>()) out.push_back(name);
  }
  return out;
}

// Most statements are sound; others have one or two fields of another value.
void spoil(json& statement) {
  constexpr std::uint64_t moment = GatewayFixture::now_s;
  const std::vector<std::function<void()>> ways = {
      [&] { statement["exp"] = moment - *rc::gen::inRange<std::uint64_t>(55, 65); },
      [&] { statement["nbf"] = moment + *rc::gen::inRange<std::uint64_t>(55, 65); },
      [&] { statement["iat"] = moment - *rc::gen::inRange<std::uint64_t>(3300, 3320); },
      [&] {
        statement["aud"] =
            *rc::gen::elementOf(std::vector<Names>{{"gw.example", "b"}, {"b"}, {"GW.example"}});
      },
      [&] { statement["res"] = *rc::gen::elementOf(Names{"*", "https://wiki.example/"}); },
      [&] { statement["sub"]["id"] = *rc::gen::elementOf(Names{"mallory", "bob"}); },
      [&] { statement["nonce"] = *rc::gen::elementOf(Names{"challenge-2", "challenge-3"}); },
      [&] { statement["rev"]["number"] = *rc::gen::inRange(3, 6); },
      [&] {
        // Around the newest list, which is an hour old.
        const std::uint64_t issued = moment - *rc::gen::inRange<std::uint64_t>(3535, 3605);
        statement["iat"] = statement["nbf"] = issued;
        statement["exp"] = issued + *rc::gen::inRange<std::uint64_t>(3535, 3605);
        statement["rev"]["number"] = 3;
      },
      [&] { statement["bundle"]["version"] = *rc::gen::inRange(5, 9); }};
  const int spoilt = *rc::gen::element(0, 0, 0, 1, 1, 2);
  for (int i = 0; i < spoilt; ++i) ways[*rc::gen::inRange<std::size_t>(0, ways.size())]();
}

RC_GTEST_PROP(Verify, AllowsWhatTheSlowGatewayAllowsAndNothingElse, ()) {
  const std::vector<std::string> all(std::begin(quorum_names), std::end(quorum_names));
  std::vector<std::string> named = some_of(all);
  if (named.empty()) named = all;
  auto slow = testing::slow_gateway(any_rule(named, 2), 1);
  std::set<std::string> operators;
  for (const std::string& name : named) operators.insert(slow.roots.at(name).operator_name);
  slow.distinct_operators = *rc::gen::inRange<std::size_t>(1, operators.size() + 1);
  // The policy knows of no others, so their word counts for no operator either.
  std::erase_if(slow.roots, [&](const auto& root) {
    return std::find(named.begin(), named.end(), root.first) == named.end();
  });

  GatewayFixture fixture;
  testing::set_policy(fixture, slow);
  fixture.signers = some_of(all);
  spoil(fixture.statement);
  const std::string envelope = write(fixture.envelope());
  const std::string objection = slow.objection(envelope);
  const Decision decision = fixture.decide(envelope);
  RC_LOG() << slow.rule.text() << "\n" << objection << "\n" << to_json(decision) << "\n";
  RC_CLASSIFY(decision.is_allowed());
  RC_ASSERT(decision.is_allowed() == objection.empty());
}

TEST(SlowGateway, OpensItsDoorToo) {
  const auto slow = testing::slow_gateway({"", 2, {{"eu"}, {"us"}, {"asia"}}}, 2);
  GatewayFixture fixture;
  testing::set_policy(fixture, slow);
  EXPECT_EQ(slow.objection(write(fixture.envelope())), "");
  EXPECT_TRUE(fixture.decide().is_allowed());
  fixture.signers = {"eu"};
  EXPECT_EQ(slow.objection(write(fixture.envelope())), "the rule is not met");
}

}  // namespace
}  // namespace quorate::attestation
