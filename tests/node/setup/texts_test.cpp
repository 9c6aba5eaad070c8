#include "node/policy/format.h"
#include "node/setup/ceremony_screen.h"
#include "node/setup/drop_ins.h"
#include "node/setup/first_files.h"
#include "tests/node/setup/example.h"

namespace quorate::setup::example {
namespace {

TEST(UsualProfiles, WithEverybodyInThereIsNothingToWarnOf) {
  const setup::Folder files =
      with(with(alpha(), card_of("web", 4), {"servers"}), card_of("carol", 5), {"approvers"});
  EXPECT_EQ(policy::warnings(files.policy.policy), Words{});
  EXPECT_EQ(files.policy.policy.approvers_of("release-files", "alice"), Words{"carol"});
}

TEST(UsualProfiles, OnlyADomainIsWrittenIntoThem) {
  EXPECT_EQ(must(policy::usual_policy("Corp.Example.")),
            must(policy::usual_policy("corp.example")));
  for (const char* domain : {"", "a..b", "*.corp.example", "a\"]", "-a.example", "{person}"})
    EXPECT_FALSE(policy::usual_policy(domain).has_value()) << domain;
}

TEST(AllowLogin, EngineersStillNeedNotNameAProfile) {
  const policy::LoginSettings login{
      "https://id.example", "a\"b", {"groups=eng"}, {"Corp.example"}, {"groups"}};
  const policy::Policy then =
      changed(alpha(), {{login_path, must(policy::login_text(login))}}).policy.policy;
  EXPECT_EQ(policy::warnings(then), policy::warnings(alpha().policy.policy));
  EXPECT_TRUE(then.admits_guests());
  ASSERT_EQ(then.logins().size(), 1U);
  EXPECT_EQ(then.logins().front().client_id, "a\"b");
  EXPECT_EQ(then.logins().front().principal, "{oidc.email.local}");
  EXPECT_EQ(then.logins().front().scopes, (Words{"email", "groups"}));
}

TEST(AllowLogin, ItIsNeverForEverybodyAtTheProvider) {
  EXPECT_TRUE(
      has(refusal(policy::login_text({"https://id.example", "q", {}, {"corp.example"}, {}})),
          "--claim"));
  EXPECT_TRUE(has(refusal(policy::login_text({"https://id.example", "q", {"groups"}, {"a.b"}, {}})),
                  "NAME=VALUE"));
  EXPECT_TRUE(has(refusal(policy::login_text({"https://id.example", "q", {"a=b"}, {}, {}})),
                  "--email-domain"));
}

TEST(AllowLogin, ThePrincipalCannotBeANameThatOnlyAdmittedPeopleHave) {
  policy::LoginSettings login{"https://id.example", "q", {"groups=eng"}, {"corp.example"}, {}};
  login.principal = "ops-{person}";
  EXPECT_TRUE(has(refusal(policy::login_text(login)), "can't have {person}"));
}

TEST(ReplaceRoot, ThePolicyReadsTheTimeThatWasTyped) {
  const std::uint64_t from_s = must(policy::time_as_typed("+14d", 1'800'000'000));
  const setup::Folder then = changed(
      alpha(), {{must(successor_path("tls")), policy::successor_text("tls", "tls-2", from_s)}});
  ASSERT_EQ(then.policy.policy.successors().size(), 1U);
  EXPECT_EQ(then.policy.policy.successors().front().renewals_from, 1'801'209'600U);
  EXPECT_EQ(must(policy::time_as_typed("2030-01-01", 0)), 1'893'456'000U);
  for (const char* typed : {"14d", "+d", "+-1d", "2030-02-31", "soon"})
    EXPECT_FALSE(policy::time_as_typed(typed, 0).has_value()) << typed;
  EXPECT_FALSE(successor_path("../tls").has_value());
}

TEST(EditSettings, OtherLinesStayAsTheyAre) {
  const std::string head = "# mine\r\nlisten = \"a:1\"  # here\r\n";
  const std::string tail = "[web]\r\nlisten = \"b:2\"\r\n";
  const std::string list = "on_waiting = [\r\n  \"x]\",\r\n]\r\n";
  EXPECT_EQ(must(with_top_key(head + tail, "f", "address", "\"c:3\"")),
            head + "address = \"c:3\"\r\n" + tail);
  EXPECT_EQ(must(with_top_key(head + tail, "f", "listen", "\"c:3\"")),
            "# mine\r\nlisten = \"c:3\"\r\n" + tail);
  EXPECT_EQ(must(with_top_key(head + list + tail, "f", "on_waiting", std::nullopt)), head + tail);
  EXPECT_EQ(must(with_top_key("version = 1", "f", "a", "2")), "version = 1\na = 2\n");
}

ceremony::Shown reshare_of(const std::string& root, const std::string& after) {
  return {{},
          "reshare: new shares; good until noon\n  root     " + root + "\n  after    " + after +
              "\n  ceremony id-of-" + root + "\n"};
}

TEST(AcceptAll, OneChangeIsShownOnceAndAnotherStandsOut) {
  std::vector<ceremony::Shown> all = {reshare_of("tls", "any 2 of a, b"),
                                      reshare_of("trust", "any 2 of a, b")};
  const std::string same = ceremony_screen(all);
  EXPECT_EQ(same.find("any 2 of"), same.rfind("any 2 of"));
  for (const char* part : {"any 2 of a, b", "id-of-tls", "id-of-trust", "good until noon"})
    EXPECT_TRUE(has(same, part));
  EXPECT_FALSE(has(same, "DIFFERENT"));
  all.push_back(reshare_of("releases", "any 1 of a, b"));
  EXPECT_TRUE(has(ceremony_screen(all), "2 DIFFERENT changes"));
  EXPECT_TRUE(has(ceremony_screen(all), all.back().text));
}

}  // namespace
}  // namespace quorate::setup::example
