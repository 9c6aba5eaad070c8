// `login` and `guests` of an issuer.

#include <gmock/gmock.h>

#include "node/policy/format.h"
#include "tests/node/policy/example.h"

namespace quorate::policy {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

std::string with_login(const std::string& keys) {
  return with("max_age = ", keys + "\nmax_age = ") + R"([[profile]]
name = "login"
root = "ssh-logins"
statement = "ssh-user"
requester = { groups = ["engineers"], evidence = "oidc" }
[profile.ssh]
principals = ["{oidc.email.local}", "deploy"]
max_validity = "8h"
extensions = ["permit-pty", "team@example.com=*"]
)";
}
constexpr const char* plain_login = "login = { profile = 'login' }";

TEST(Logins, OfferWhatTheirProfileAllows) {
  const Policy policy =
      load(with_login("login = { profile = 'login', scopes = ['groups', 'openid', 'email'] }"));
  EXPECT_THAT(policy.logins(), ElementsAre(wire::Login{"https://id.example.com",
                                                       "quorate",
                                                       {"email", "groups"},
                                                       "ssh-logins",
                                                       "login",
                                                       "{oidc.email.local}",
                                                       "",
                                                       28'800,
                                                       {"permit-pty"}}));
  EXPECT_EQ(policy.login_profile("corp"), "login");
  EXPECT_TRUE(added_warnings(policy).empty());
}

TEST(Logins, AdmitGuestsOnlyWhereTheOperatorSaysSo) {
  const Policy closed = load(with_login(plain_login));
  EXPECT_FALSE(closed.admits_guests() || closed.admits_guests_of("corp"));
  const Policy open = load(with_login(std::string(plain_login) + "\nguests = true"));
  EXPECT_TRUE(open.admits_guests() && open.admits_guests_of("corp"));
  EXPECT_FALSE(open.admits_guests_of("other"));
  EXPECT_THAT(differences(closed, open), ElementsAre("issuer corp.login.guests: false -> true"));
  EXPECT_EQ(closed.policies(), load(with_login("")).policies());
}

TEST(Logins, ThatCouldNotWorkDoNotLoad) {
  for (const auto& [keys, words] : std::vector<std::pair<std::string, std::string>>{
           {"guests = true", "guests come only to log in"},
           {"login = { profile = 'nope' }", "the name of a [[profile]]"},
           {"login = { profile = 'engineer-ssh' }", "with the evidence `oidc`"},
           {"login = { profile = 'prod-access' }", "of the statement `ssh-user`"},
           {"login = { profile = 'login', scopes = ['a b'] }", "one scope in each item"},
           {"login = { profile = 'login' }\nbinding = 'audience'", "people log in with"}}) {
    const Result<Policy> policy = Policy::load(with_login(keys), "policy.toml");
    EXPECT_THAT(policy ? "it loads" : policy.error().message, HasSubstr(words)) << keys;
  }
}

TEST(Logins, ThatWouldAlwaysBeRefusedGiveAWarning) {
  EXPECT_THAT(added_warnings(load(with_login(plain_login) + "force_command = '/bin/true'\n")),
              ElementsAre(HasSubstr("which requires `force_command`")));
}

TEST(Logins, AtAGatewayNeedAClientOfTheirOwn) {
  const auto with_gateway = [](const std::string& requester) {
    return with_login(plain_login) +
           "[[profile]]\nname = 'wiki'\nroot = 'wiki'\nstatement = 'access'\n"
           "access = { audiences = ['gw'], resources = ['wiki'], actions = ['use'] }\n"
           "requester = { groups = ['engineers'], " +
           requester + " }\n";
  };
  const std::string oidc = "evidence = 'oidc'";
  const std::string client = "client = { url = 'https://id.example.com', id = 'wiki' }";
  const Policy shared = load(with_gateway(oidc));
  const Policy own = load(with_gateway(oidc + ", " + client));
  const auto warns = ::testing::Contains(HasSubstr("profile wiki takes ID tokens alone"));
  EXPECT_THAT(added_warnings(shared), warns);
  EXPECT_THAT(added_warnings(own), ::testing::Not(warns));
  EXPECT_NE(shared.policies(), own.policies());
  for (const std::string& wrong :
       {client, oidc + ", client = { url = 'https://id.example.com', id = 'quorate' }",
        oidc + ", client = { url = 'https://id.example.org', id = 'wiki' }"})
    EXPECT_FALSE(Policy::load(with_gateway(wrong), "policy.toml")) << wrong;
}

}  // namespace
}  // namespace quorate::policy
