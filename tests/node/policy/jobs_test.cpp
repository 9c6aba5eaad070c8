// Jobs of CI systems as requesters: chosen by their tokens' claims, with people's approvals on top.

#include <gmock/gmock.h>

#include "node/policy/format.h"
#include "tests/node/policy/example.h"

namespace quorate::policy {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr const char* ci_issuer = R"([[issuer]]
name = "ci"
url = "https://token.ci.example.com"
binding = "audience"
algorithms = ["RS256"]
)";

// Only the `oidc` of the group and what stands at the end are the test's own.
std::string for_jobs(const std::string& oidc, const std::string& more = "") {
  return "version = 1\n" + std::string(ci_issuer) + "[[person]]\nname = \"carol\"\nkeys = [" +
         quoted(carol_fido()) +
         "]\n[[group]]\nname = \"managers\"\nmembers = [\"carol\"]\n"
         "[[group]]\nname = \"release-jobs\"\noidc = [" +
         oidc +
         "]\n[[profile]]\nname = \"from-ci\"\nroot = \"files\"\nstatement = \"file\"\n"
         "requester = { groups = [\"release-jobs\"], evidence = \"oidc\" }\n"
         "[profile.file]\nnamespaces = [\"file\"]\n" +
         more;
}
constexpr const char* tags_of_app =
    R"({ issuer = "ci", claims = { repository = "octo/app", ref = "refs/tags/v*" } })";

statement::Requester a_job(std::map<std::string, std::vector<std::string>> claims) {
  statement::Requester out = by_token("ci:repo:octo/app", "repo:octo/app", std::move(claims));
  out.token->issuer = "ci";
  return out;
}

std::string decided(const Policy& policy, const statement::Requester& who) {
  const Decision decision = judge(policy, file_statement(), requested_by(who));
  return decision.status ? "approved" : reason(decision);
}

TEST(Jobs, AreChosenByAllOfTheirClaims) {
  const Policy policy = load(for_jobs(tags_of_app));
  EXPECT_EQ(decided(policy, a_job({{"repository", {"octo/app"}}, {"ref", {"refs/tags/v1"}}})),
            "approved");
  EXPECT_THAT(decided(policy, a_job({{"repository", {"octo/app"}}, {"ref", {"refs/heads/main"}}})),
              HasSubstr("the token's `ref` is `refs/heads/main`, and must be `refs/tags/v*`"));
  EXPECT_THAT(decided(policy, a_job({{"repository", {"octo/app"}}})),
              HasSubstr("the token's `ref` is missing, and must be `refs/tags/v*`"));
}

TEST(Jobs, HearOfTheRuleThatTheyNearlyMet) {
  const Policy policy =
      load(for_jobs(std::string(tags_of_app) +
                    R"(, { issuer = "ci", claims = { repository = "octo/lib", ref = "x" } })"));
  EXPECT_THAT(decided(policy, a_job({{"repository", {"octo/lib"}}, {"ref", {"y"}}})),
              HasSubstr("`ref` is `y`, and must be `x`"));
}

TEST(Jobs, MayNeedPeopleWhoAgree) {
  const Policy policy =
      load(for_jobs(tags_of_app, "[[profile.approval]]\ncount = 1\ngroups = [\"managers\"]\n"));
  statement::VerifiedEvidence asked =
      requested_by(a_job({{"repository", {"octo/app"}}, {"ref", {"refs/tags/v1"}}}));
  const Decision alone = judge(policy, file_statement(), asked);
  EXPECT_TRUE(alone.is_pending());
  EXPECT_THAT(reason(alone), HasSubstr("1 approval by carol"));
  asked.approvers = {approval("carol", carol_fido())};
  EXPECT_TRUE(judge(policy, file_statement(), asked).status.has_value());
}

// Where a token names a person, only whom its provider knows can be told from that person.
TEST(Jobs, AreNobodyWhoApproves) {
  const std::string text =
      for_jobs(tags_of_app, "[[profile.approval]]\ncount = 1\ngroups = [\"managers\"]\n");
  const Policy of_people = load(replaced(text, "binding = \"audience\"", "audience = \"quorate\""));
  EXPECT_THAT(warnings(of_people), ::testing::Contains(HasSubstr("its approvals can't be met")));
  EXPECT_THAT(warnings(load(text)), ::testing::IsEmpty());
}

TEST(Jobs, StandInTheReviewWithWhatChoosesThem) {
  const Policy policy = load(for_jobs(tags_of_app));
  EXPECT_THAT(formatted(policy), HasSubstr("any job of ci whose ref is refs/tags/v* and repository "
                                           "is octo/app, each with an ID token\n"));
  EXPECT_THAT(differences(policy, load(for_jobs(R"({ issuer = "ci", claims = { ref = "**" } })"))),
              ElementsAre(HasSubstr("group release-jobs.oidc: ")));
}

TEST(Jobs, HaveRulesThatAreRefusedWhereTheyMeanNothing) {
  const auto complaint_of = [](const std::string& text) {
    const Result<Policy> policy = Policy::load(text, "policy.toml");
    return policy ? "accepted" : policy.error().message;
  };
  EXPECT_THAT(complaint_of(for_jobs(R"({ issuer = "ci", claims = {} })")),
              HasSubstr("`claims`: expected at least one claim"));
  EXPECT_THAT(complaint_of(for_jobs(R"({ issuer = "ci", claims = { aud = "x" } })")),
              HasSubstr("`aud`: expected another claim"));
  EXPECT_THAT(complaint_of(for_jobs(R"({ issuer = "ci", claims = { ref = "x" }, value = "y" })")),
              HasSubstr("there is no setting `value` here"));
  const std::string good = for_jobs(tags_of_app);
  EXPECT_THAT(
      complaint_of(replaced(good, "\"audience\"", "\"aud\"")),
      HasSubstr("`binding`: expected \"nonce\", or \"audience\" for jobs of CI systems, not "
                "`aud`"));
  EXPECT_THAT(complaint_of(replaced(good, "binding = ", "audience = \"quorate:x\"\nbinding = ")),
              HasSubstr("`audience`: expected a text that does not begin with `quorate:`"));
  EXPECT_THAT(complaint_of(replaced(good, "binding = \"audience\"\n", "")),
              HasSubstr("`audience`"));
}

// gitlab.com knows people and jobs.
TEST(Jobs, MayShareTheirProviderWithPeople) {
  std::string people = replaced(ci_issuer, "\"ci\"", "\"people\"");
  people = replaced(people, "binding = \"audience\"", "audience = \"quorate\"");
  EXPECT_EQ(load(for_jobs(tags_of_app) + people).issuers().size(), 2U);
  const Result<Policy> twice =
      Policy::load(for_jobs(tags_of_app) + replaced(ci_issuer, "\"ci\"", "\"ci2\""), "policy.toml");
  ASSERT_FALSE(twice.has_value());
  EXPECT_THAT(twice.error().message, HasSubstr("a provider that no other [[issuer]] names"));
}

// Entra leaves groups out of a token where they are too many.
TEST(GroupsThatAreLeftOut, AreSaidToBeWithWhatToSet) {
  const Policy policy = load(example());
  statement::Requester zoe = by_token("corp:u7", "u7");
  zoe.token->left_out = {"groups"};
  EXPECT_THAT(decided(policy, zoe),
              HasSubstr("the provider left `groups` out of the token, where `eng` must be"));
  EXPECT_THAT(decided(policy, zoe), HasSubstr("groupMembershipClaims to ApplicationGroup"));
}

}  // namespace
}  // namespace quorate::policy
