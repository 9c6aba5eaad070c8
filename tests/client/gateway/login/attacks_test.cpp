// What somebody could try who sends people links, watches their URLs, or runs a site of his own.

#include "platform/http/message.h"
#include "tests/client/gateway/login/login_fixture.h"

namespace quorate::login {
namespace {

class LoginAttacks : public LoginFixture {
 protected:
  // What the victim's browser is answered with, and that it has no session then.
  void expect_no_session(const Answer& answer, const std::string& code) {
    EXPECT_NE(answer.body.find("<code>" + code + "</code>"), std::string::npos) << answer.body;
    EXPECT_FALSE(session_of(victim));
  }
  std::string begin(Browser& browser) {
    return header(get(browser, "/quorate/start?to=/"), "Location");
  }

  Browser victim;
  Browser attacker;
};

TEST_F(LoginAttacks, ACodeOfTheAttackerLogsNobodyElseIn) {
  // "Login CSRF": the victim follows a link, and works in the attacker's account from then on.
  const std::string back = log_in_at_provider(begin(attacker), "00u-evil");
  begin(victim);
  expect_no_session(get(victim, back), "expired");
  Browser without_cookies;
  expect_no_session(get(without_cookies, back), "expired");
}

TEST_F(LoginAttacks, ACodeThatWasStolenOpensNothingInAnotherBrowser) {
  const std::string back = log_in_at_provider(begin(victim), "00u1x7");
  get(attacker, back);
  EXPECT_FALSE(session_of(attacker));
  // Nor with a state of the attacker's own: the code was asked for with another challenge.
  const std::string own = begin(attacker);
  const Answer answer =
      get(attacker, "/quorate/callback?iss=https%3A%2F%2Fid.example.com&code=" +
                        parameter(back, "code") + "&state=" + parameter(own, "state"));
  EXPECT_NE(answer.body.find("invalid_grant"), std::string::npos) << answer.body;
  EXPECT_FALSE(session_of(attacker));
}

TEST_F(LoginAttacks, AnAnswerServesOnce) {
  const std::string back = log_in_at_provider(begin(victim), "00u1x7");
  EXPECT_EQ(get(victim, back).status, 303U);
  const std::size_t asked = forms.size();
  expect_no_session(get(victim, back), "expired");
  EXPECT_EQ(forms.size(), asked);  // the provider was not even asked
}

TEST_F(LoginAttacks, AStateMustBeTheWholeState) {
  const std::string back = log_in_at_provider(begin(victim), "00u1x7");
  const std::string state = parameter(back, "state");
  for (const std::string& other :
       {state.substr(0, state.find('.') + 1), state + "A", state.substr(0, state.size() - 1),
        "0" + state, "." + state, std::string("1"), std::string("99999999999999999999999.a"),
        std::string("-1.a")}) {
    expect_no_session(
        get(victim, "/quorate/callback?iss=https%3A%2F%2Fid.example.com&code=c&state=" +
                        http::percent_encode(other)),
        "expired");
  }
  EXPECT_EQ(get(victim, back).status, 303U);  // and none of that has harmed the victim
}

TEST_F(LoginAttacks, TheAnswerOfAnotherProviderIsNoAnswer) {
  // "Mix-up": a provider that is not honest passes on what an honest one said.
  const std::string back = log_in_at_provider(begin(victim), "00u1x7");
  const std::string query = "/quorate/callback?code=" + parameter(back, "code") +
                            "&state=" + parameter(back, "state") +
                            "&iss=https%3A%2F%2Fid.example.com.evil.example";
  expect_no_session(get(victim, query), "token_issuer");
  EXPECT_TRUE(forms.empty());
}

TEST_F(LoginAttacks, AProviderThatNamesItselfIsHeldToIt) {
  const std::string back = log_in_at_provider(begin(victim), "00u1x7");
  expect_no_session(get(victim, "/quorate/callback?code=" + parameter(back, "code") +
                                    "&state=" + parameter(back, "state")),
                    "token_issuer");
}

TEST_F(LoginAttacks, ATokenOfAnotherLoginIsRefused) {
  spoil_token = [](nlohmann::json& claims) { claims["nonce"] = "of another login"; };
  expect_no_session(get(victim, log_in_at_provider(begin(victim), "00u1x7")), "token_nonce");
}

TEST_F(LoginAttacks, ATokenForAnotherClientIsRefused) {
  spoil_token = [](nlohmann::json& claims) { claims["aud"] = "wiki"; };
  expect_no_session(get(victim, log_in_at_provider(begin(victim), "00u1x7")), "token_audience");
}

TEST_F(LoginAttacks, ATokenOfAnotherProviderIsRefused) {
  spoil_token = [](nlohmann::json& claims) { claims["iss"] = "https://id.example.org"; };
  expect_no_session(get(victim, log_in_at_provider(begin(victim), "00u1x7")), "token_issuer");
}

TEST_F(LoginAttacks, AnOldTokenIsRefused) {
  spoil_token = [](nlohmann::json& claims) {
    claims["iat"] = claims["iat"].get<std::uint64_t>() - 3600;
    claims["exp"] = claims["exp"].get<std::uint64_t>() - 3600;
  };
  expect_no_session(get(victim, log_in_at_provider(begin(victim), "00u1x7")), "token_expired");
}

TEST_F(LoginAttacks, NobodyIsLedToAnotherSite) {
  for (const std::string& to :
       {std::string("https://evil.example"), std::string("//evil.example"), std::string("/\\evil"),
        std::string("/../..//evil.example"), std::string("@evil.example"),
        std::string(".evil.example"), std::string("/a\r\nSet-Cookie:x=y"), std::string("/a b"),
        std::string("javascript:alert(1)"), std::string("/quorate/logout"),
        "/" + std::string(8200, 'a'), std::string()}) {
    Browser browser;
    const std::string where = header(log_in(browser, to), "Location");
    EXPECT_TRUE(where.starts_with("https://wiki.example.com/")) << to << " led to " << where;
    EXPECT_EQ(where.find_first_of("\r\n\\ "), std::string::npos) << to;
    EXPECT_LT(where.size(), 2'100U);
  }
}

TEST_F(LoginAttacks, AStaleAnswerIsNoAnswer) {
  const std::string back = log_in_at_provider(begin(victim), "00u1x7");
  now.steady_ms += 600'000;
  expect_no_session(get(victim, back), "expired");
}

TEST_F(LoginAttacks, AStatementThatLayAroundIsMadeAnew) {
  const Answer first = get(victim, log_in_at_provider(begin(victim), "00u1x7"));
  now.steady_ms += 120'000;  // somebody stopped the browser between the two trips
  now.unix_s += 120;
  const Answer second = get(victim, log_in_at_provider(header(first, "Location"), "00u1x7"));
  EXPECT_TRUE(gathered.empty());
  EXPECT_EQ(all_params.size(), 2U);
  get(victim, log_in_at_provider(header(second, "Location"), "00u1x7"));
  EXPECT_EQ(gathered.size(), 1U);
  EXPECT_TRUE(session_of(victim));
}

TEST_F(LoginAttacks, ASessionOpensNothingElse) {
  log_in(victim);
  const std::string cookies(*victim.get("/").header("cookie"));
  const auto opens = [&](const char* host, const char* resource, const char* action) {
    return session_at(host, cookies, resource, action).has_value();
  };
  EXPECT_TRUE(opens("wiki.example.com", "wiki", "use"));
  EXPECT_FALSE(opens("wiki.example.com", "wiki/admin", "use"));
  EXPECT_FALSE(opens("wiki.example.com", "wiki", "edit"));
  EXPECT_FALSE(opens("shop.example.com", "wiki", "use"));
  EXPECT_FALSE(opens("wiki.example.com.", "wiki", "use"));
  EXPECT_FALSE(opens("evil.example", "wiki", "use"));
}

TEST_F(LoginAttacks, ALoginBegunAtOneSiteDoesNotEndAtAnother) {
  std::string back = log_in_at_provider(begin(victim), "00u1x7");
  Browser elsewhere("shop.example.com");
  elsewhere.cookies = victim.cookies;
  const std::string path = back.substr(std::string("https://wiki.example.com").size());
  const Answer answer = get(elsewhere, path);
  EXPECT_NE(answer.body.find("<code>expired</code>"), std::string::npos);
}

TEST_F(LoginAttacks, TwoCookiesOfOneNameAreNone) {
  log_in(victim);
  const std::string cookies(*victim.get("/").header("cookie"));
  EXPECT_TRUE(session_at("wiki.example.com", cookies, "wiki", "use"));
  EXPECT_FALSE(session_at("wiki.example.com", cookies + "; " + cookies, "wiki", "use"));
}

TEST_F(LoginAttacks, AKnownCookieIsNotMadeASession) {
  // "Session fixation": the attacker has planted a cookie, and waits for the victim to log in.
  const std::string planted = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";
  victim.cookies["__Host-quorate-session"] = planted;
  log_in(victim);
  EXPECT_TRUE(session_of(victim));
  EXPECT_NE(victim.cookies["__Host-quorate-session"], planted);
}

TEST_F(LoginAttacks, WhoeverPlantedTheBrowsersCookieIsNotHandedTheSession) {
  const std::string first = begin(attacker);
  victim.cookies = attacker.cookies;
  does_gather = false;
  Answer answer = get(victim, log_in_at_provider(first, "00u1x7"));
  answer = get(victim, log_in_at_provider(header(answer, "Location"), "00u1x7"));
  const std::string waiting = header(answer, "Location");
  EXPECT_TRUE(waiting.starts_with("/quorate/wait?login=1."));
  handler.logins().gathered(1, std::string("the envelope"), now);
  EXPECT_EQ(get(attacker, "/quorate/wait?login=1").status, 400U);
  EXPECT_FALSE(session_of(attacker));
  // Nor is the gateway's knowledge of the victim there for him: he gets the page with the button.
  EXPECT_EQ(get(attacker, "/quorate/login?to=/").status, 200U);
  get(victim, waiting);
  EXPECT_TRUE(session_of(victim));
}

TEST_F(LoginAttacks, TwoPeopleAtOneBrowserNeverShareACookie) {
  log_in(attacker, "/page", "00u-evil");
  victim.cookies = attacker.cookies;  // he leaves the browser to the victim, and keeps a copy
  log_in(victim);
  ASSERT_TRUE(session_of(victim));
  EXPECT_EQ(session_of(victim)->person, "alice");
  EXPECT_FALSE(session_of(attacker));
}

TEST_F(LoginAttacks, OtherSitesLogNobodyOut) {
  log_in(victim);
  EXPECT_EQ(call(victim, victim.post("/quorate/logout", "cross-site")).status, 403U);
  EXPECT_EQ(call(victim, victim.post("/quorate/logout", "same-site")).status, 403U);
  EXPECT_EQ(call(victim, victim.post("/quorate/logout", "")).status, 403U);
  EXPECT_EQ(get(victim, "/quorate/logout").status, 200U);
  EXPECT_TRUE(session_of(victim));
}

TEST_F(LoginAttacks, SomebodyElsesLoginIsNotShown) {
  does_gather = false;
  const Answer answer = get(attacker, header(log_in(victim), "Location"));
  EXPECT_EQ(answer.body.find("alice"), std::string::npos);
  EXPECT_EQ(answer.status, 400U);
}

TEST_F(LoginAttacks, AHostThatIsNoSiteIsNotServed) {
  Browser browser("evil.example");
  EXPECT_EQ(get(browser, "/quorate/login?to=/").status, 421U);
}

}  // namespace
}  // namespace quorate::login
