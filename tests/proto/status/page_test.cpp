#include "proto/status/page.h"

#include <gmock/gmock.h>
#include <rapidcheck/gtest.h>
#include <sodium.h>

#include "tests/proto/status/quorum.h"

namespace quorate::status {
namespace {

using testing::a_quorum;
using ::testing::HasSubstr;
using testing::noon_ms;
using ::testing::Not;

// Everything that somebody else may have chosen says `text`.
Overview saying(const std::string& text) {
  Overview overview = a_quorum();
  overview.name = overview.about = overview.version = text;
  overview.roots = {{text, text, 2, 3, 2, {{text, text}}}, {text, text, 2, 3, std::nullopt, {}}};
  Node& node = overview.nodes.front();
  node.name = node.operator_name = node.version = node.problem = text;
  node.custody = node.custody_state = text;
  node.ledger = Ledger{1, text, {{text, 1}, {text, 2}}};
  node.replicas = {{text, OpenEnum<wire::ReplicaState>::from_text(text), text, 1, true},
                   {"b", wire::ReplicaState::silent, "", 1, false}};
  overview.waiting = {{text, text, noon_ms / 1000 + 60, 0, text, {text}, {text}, {text}}};
  overview.tally.count({noon_ms, Outcome::refused, text, text}, 0);
  return overview;
}

// The page as a browser's parser would cut it: its markup, in order.
std::vector<std::string> tags_of(const std::string& page) {
  std::vector<std::string> tags;
  for (std::size_t at = page.find('<'); at != std::string::npos; at = page.find('<', at + 1)) {
    tags.push_back(page.substr(at, page.find('>', at) - at));
  }
  return tags;
}

RC_GTEST_PROP(Page, NothingThatIsShownBecomesMarkup, (const std::string& text)) {
  RC_ASSERT(tags_of(page(saying(text + "<img src=x onerror=alert(1)>\"'&"))) ==
            tags_of(page(saying("harmless"))));
}

std::string between(const std::string& text, const std::string& open, const std::string& close) {
  const std::size_t from = text.find(open) + open.size();
  return text.substr(from, text.find(close, from) - from);
}

std::string hash_of(const std::string& text) {
  std::array<unsigned char, 32> hash{};
  crypto_hash_sha256(hash.data(), reinterpret_cast<const unsigned char*>(text.data()), text.size());
  std::array<char, 45> base64{};
  sodium_bin2base64(base64.data(), base64.size(), hash.data(), hash.size(),
                    sodium_base64_VARIANT_ORIGINAL);
  return base64.data();
}

TEST(Page, ABrowserMayRunItsOwnStyleAndScriptAndNothingElse) {
  const std::string shown = page(a_quorum());
  const auto headers = page_headers();
  ASSERT_EQ(headers.front().first, "Content-Security-Policy");
  const std::string& policy = headers.front().second;
  EXPECT_THAT(policy, HasSubstr("default-src 'none'"));
  EXPECT_THAT(policy,
              HasSubstr("style-src 'sha256-" + hash_of(between(shown, "<style>", "</style>"))));
  EXPECT_THAT(policy,
              HasSubstr("script-src 'sha256-" + hash_of(between(shown, "<script>", "</script>"))));
  EXPECT_THAT(policy, Not(HasSubstr("unsafe")));
}

TEST(Page, SaysHowManySpareNodesARootHas) {
  Overview overview = a_quorum();
  EXPECT_THAT(page(overview), HasSubstr("1 spare node<"));
  EXPECT_THAT(page(overview), HasSubstr("All is well."));
  overview.roots.front().usable = 2;
  EXPECT_THAT(page(overview), HasSubstr("signs, but has no spare node<"));
  overview.roots.front().usable = 1;
  EXPECT_THAT(page(overview), HasSubstr("can't sign: 1 more needed<"));
  EXPECT_THAT(page(overview), HasSubstr("<title>(!) gate<"));
}

TEST(Page, ShowsWhatIsWrongThenWhatWaitsThenTheRoots) {
  Overview overview = a_quorum();
  overview.nodes.back().is_reachable = false;
  overview.waiting = {{"0123abcd", "the file app.tar", noon_ms / 1000 + 60, 0, "bob"}};
  const std::string shown = page(overview);
  const std::size_t roots = shown.find("<h2>Roots");
  ASSERT_NE(roots, std::string::npos);
  EXPECT_LT(shown.find("charlie does not answer"), shown.find("bob asks"));
  EXPECT_LT(shown.find("bob asks"), shown.find("quorate approve 0123abcd"));
  EXPECT_LT(shown.find("quorate approve 0123abcd"), roots);
}

}  // namespace
}  // namespace quorate::status
