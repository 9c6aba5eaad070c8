// [profile.revocation]. tests/cores has what a node does with it.

#include <gmock/gmock.h>

#include "tests/node/policy/example.h"

namespace quorate::policy {
namespace {

std::string list_profile(const std::string& rules) {
  return example() +
         "[[profile]]\nname = 'lists'\nroot = 'lists'\nstatement = 'revocation'\n"
         "requester = { groups = ['engineers'] }\n" +
         rules;
}

auto hashes_of_list_profile(const std::string& rules) {
  return load(list_profile(rules)).policies();
}

TEST(RevocationProfile, AddingAllIsWhatAProfileWithoutTheSectionSays) {
  EXPECT_EQ(hashes_of_list_profile("revocation = { adds = 'all' }"), hashes_of_list_profile(""));
  EXPECT_NE(hashes_of_list_profile("revocation = { adds = 'x509' }"), hashes_of_list_profile(""));
  EXPECT_NE(hashes_of_list_profile("revocation = { adds = 'x509' }"),
            hashes_of_list_profile("revocation = { adds = 'nothing' }"));
}

TEST(RevocationProfile, OneForATimerIsLimitedUnasked) {
  const std::string timer = "revocation = { adds = 'nothing' }\n";
  EXPECT_EQ(hashes_of_list_profile(timer),
            hashes_of_list_profile(timer + "limits = { per_requester = '100/1d' }"));
}

TEST(RevocationProfile, AMistypedRuleIsNotTakenForAll) {
  for (const char* rules : {"revocation = { adds = 'none' }", "revocation = { add = 'nothing' }",
                            "revocation = { adds = false }"}) {
    EXPECT_FALSE(Policy::load(list_profile(rules), "policy.toml")) << rules;
  }
}

}  // namespace
}  // namespace quorate::policy
