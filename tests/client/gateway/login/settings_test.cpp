#include "client/gateway/login/settings.h"

#include <gtest/gtest.h>

#include "tests/client/gateway/login/login_fixture.h"
#include "tests/support/replaced.h"

namespace quorate::login {
namespace {

// The usual file with one line of it replaced.
Result<Settings> read_with(const std::string& line, const std::string& other) {
  const std::string text = testing::replaced(usual_settings(), line, other);
  auto file = settings::Section::parse(text, "gateway.toml").value();
  return read_settings(file.section("login").value());
}

TEST(LoginSettings, SayWhatIsLeftOut) {
  const Settings settings = settings_of(usual_settings());
  EXPECT_EQ(settings.ttl_s, 300U);
  EXPECT_EQ(settings.provider.max_age_s, 300U);
  EXPECT_EQ(settings.scope, "openid email");
  EXPECT_EQ(settings.prompt, "");
  EXPECT_TRUE(settings.shows_tokens);
  ASSERT_EQ(settings.sites.size(), 3U);
  EXPECT_EQ(settings.sites[0].redirect_uri(), "https://wiki.example.com/quorate/callback");
  EXPECT_FALSE(settings.site_at("127.0.0.1:8080")->has_tls());
  EXPECT_EQ(settings.site_at("Wiki.example.com:443"), settings.sites.data());
  EXPECT_EQ(read_with("https://wiki.example.com", "https://Wiki.example.com:443/").value().sites,
            settings.sites);
  EXPECT_NE(settings.site_at("WIKI.example.com"), nullptr);
}

TEST(LoginSettings, AClientWithoutASecretIsSaidToBeOne) {
  const auto settings = read_with("secret_file = \"corp.secret\"", "public_client = true");
  ASSERT_TRUE(settings) << settings.error().message;
  EXPECT_EQ(settings->secret_file, "");
}

TEST(LoginSettings, ScopesPromptAndAgeAreTheProviders) {
  const auto settings = read_with("client_id = \"quorate\"",
                                  "client_id = \"quorate\"\nscopes = [\"email\", \"groups\"]\n"
                                  "prompt = \"select_account\"\nmax_age = \"10m\"\n"
                                  "email_domains = [\"Example.com\"]");
  ASSERT_TRUE(settings) << settings.error().message;
  EXPECT_EQ(settings->scope, "openid email groups");
  EXPECT_EQ(settings->prompt, "select_account");
  EXPECT_EQ(settings->provider.max_age_s, 600U);
  EXPECT_EQ(settings->provider.email_domains, std::set<std::string>{"example.com"});
}

TEST(LoginSettings, ADomainIsReadWithItsSignAndWhatIsNoneIsNamed) {
  const auto settings =
      read_with("client_id = \"quorate\"",
                "client_id = \"quorate\"\nemail_domains = [\"@example.com\", \"*.example.org\"]");
  ASSERT_TRUE(settings) << settings.error().message;
  EXPECT_TRUE(settings->provider.email_domains.contains("example.com"));
  ASSERT_EQ(settings->notes.size(), 1U);
  EXPECT_NE(settings->notes[0].find("*.example.org"), std::string::npos) << settings->notes[0];
}

TEST(LoginSettings, AMistakeIsNamedWithItsLine) {
  const struct {
    const char* line;
    const char* other;
  } mistakes[] = {
      {"url = \"https://id.example.com\"", "url = \"http://id.example.com\""},
      {"algorithms = [\"ES256\"]", "algorithms = [\"HS256\"]"},
      {"algorithms = [\"ES256\"]", "algorithms = []"},
      {"client_id = \"quorate\"", ""},
      {"client_id = \"quorate\"", "client_id = \"quorate\"\nlife = \"13h\""},
      {"client_id = \"quorate\"", "client_id = \"quorate\"\nlife = \"5s\""},
      {"client_id = \"quorate\"", "client_id = \"quorate\"\nscopes = [\"email groups\"]"},
      {"client_id = \"quorate\"", "client_id = \"quorate\"\nprompt = \"none\""},
      {"client_id = \"quorate\"", "client_id = \"quorate\"\nprompt = \"\""},
      {"client_id = \"quorate\"", "client_id = \"quorate\"\nmax_age = \"2d\""},
      {"secret_file = \"corp.secret\"", ""},
      {"secret_file = \"corp.secret\"", "public_client = false"},
      {"secret_file = \"corp.secret\"", "secret_file = \"corp.secret\"\npublic_client = true"},
      {"subject = \"00u1x7\"", "subjects = 7"},
      {"client_id = \"quorate\"", "client_id = \"quorate\"\nclient_secret = \"x\""},
      {"https://wiki.example.com", "https://wiki.example.com/a"},
      {"https://wiki.example.com", "https://wiki.example.com:0"},
      {"https://wiki.example.com", "https://a@wiki.example.com"},
      {"https://wiki.example.com", "http://wiki.example.com"},
      {"https://wiki.example.com", "http://127.0.0.1.example.com"},
      {"https://wiki.example.com", "wiki.example.com"},
      {"https://wiki.example.com", "ssh://wiki.example.com"},
      {"sites = ", "pages = "},
      {"quorums = [\"quorums/eu\"]", "quorums = []"},
  };
  for (const auto& [line, other] : mistakes) {
    const auto settings = read_with(line, other);
    ASSERT_FALSE(settings) << other;
    EXPECT_EQ(settings.error().code, Code::configuration) << other;
    EXPECT_TRUE(settings.error().message.starts_with("gateway.toml:")) << settings.error().message;
  }
}

}  // namespace
}  // namespace quorate::login
