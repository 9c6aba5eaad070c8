// What browsers see, from the first page to the last.

#include "client/gateway/login/login_handler.h"

#include "client/gateway/login/sessions.h"
#include "crypto/base/base64url.h"
#include "tests/client/gateway/login/login_fixture.h"

namespace quorate::login {
namespace {

class DeskTest : public LoginFixture {
 protected:
  Browser browser;
};

bool has(const Answer& answer, const std::string& text) {
  return answer.body.find(text) != std::string::npos;
}

TEST_F(DeskTest, APersonLogsInOnceAndIsWhereHeWantedToGo) {
  const Answer welcome = get(browser, "/quorate/login?to=/page?a=1&b=2");
  EXPECT_EQ(welcome.status, 200U);
  EXPECT_TRUE(has(welcome, "href=\"/quorate/start?to=/page?a=1&amp;b=2\"")) << welcome.body;

  const Answer end = log_in(browser, "/page?a=1&b=2");
  EXPECT_EQ(end.status, 303U);
  EXPECT_EQ(header(end, "Location"), "https://wiki.example.com/page?a=1&b=2");
  const auto shown = session_of(browser);
  ASSERT_TRUE(shown);
  EXPECT_EQ(shown->person, "alice");
  EXPECT_EQ(shown->envelope, "the envelope");
  EXPECT_EQ(shown->expires_s, now.unix_s + 300);
}

// Traefik puts the gateway's own address before a path.
TEST_F(DeskTest, TheWayToTheLoginIsAWholeUrl) {
  EXPECT_EQ(handler.login_url("wiki.example.com", "/page?a=1", "GET"),
            "https://wiki.example.com/quorate/login?to=/page?a=1");
  EXPECT_EQ(handler.login_url("wiki.example.com", "/" + std::string(9000, 'a'), "GET"),
            "https://wiki.example.com/quorate/login");
  EXPECT_EQ(handler.login_url("other.example.com", "/page", "GET"), "");
}

// Else it would lead to the same login again, whenever the form is sent.
TEST_F(DeskTest, AFormThatHasARouteOfItsOwnGetsASessionForThat) {
  const std::string url = handler.login_url("wiki.example.com", "/page?a=1", "POST");
  EXPECT_EQ(url, "https://wiki.example.com/quorate/login?for=POST&to=/page?a=1");
  const Answer welcome = get(browser, url);
  EXPECT_TRUE(has(welcome, "href=\"/quorate/start?for=POST&amp;to=/page?a=1\"")) << welcome.body;
  const auto log_in_from = [&](const std::string& start) {
    const Answer first = get(browser, start);
    const Answer second = get(browser, log_in_at_provider(header(first, "Location"), "00u1x7"));
    return get(browser, log_in_at_provider(header(second, "Location"), "00u1x7"));
  };
  const Answer end = log_in_from("/quorate/start?for=POST&to=/page?a=1");
  EXPECT_EQ(header(end, "Location"), "https://wiki.example.com/page?a=1");
  EXPECT_TRUE(session_of(browser, "wiki/writing"));
}

TEST_F(DeskTest, WhereOnlyFormsAreSentNobodyIsLedBackTo) {
  const Answer first = get(browser, "/quorate/start?for=POST&to=/only-for-forms");
  const Answer second = get(browser, log_in_at_provider(header(first, "Location"), "00u1x7"));
  const Answer end = get(browser, log_in_at_provider(header(second, "Location"), "00u1x7"));
  EXPECT_EQ(header(end, "Location"), "https://wiki.example.com/");
  EXPECT_TRUE(session_of(browser, "wiki/writing"));
}

// A proxy that sends everybody here would have it read the login page as the answer.
TEST_F(DeskTest, AProgramIsToldThatItIsNotLetIn) {
  http::Request request = browser.get("/quorate/login?to=/page");
  request.headers["accept"] = "*/*";
  EXPECT_EQ(call(browser, request).status, 401U);
  request = browser.get("/quorate/login");  // somebody looks whether it is there
  request.headers["accept"] = "*/*";
  EXPECT_EQ(call(browser, request).status, 200U);
}

TEST_F(DeskTest, TheStatementNamesThePersonAndAKeyForThisLoginAlone) {
  log_in(browser);
  ASSERT_EQ(all_params.size(), 1U);
  EXPECT_EQ(all_params[0].identity.person, "alice");
  EXPECT_EQ(all_params[0].identity.subject.text, "00u1x7");
  EXPECT_EQ(all_params[0].issuer, "https://id.example.com");
  EXPECT_EQ(all_params[0].login_target.resource, "wiki");
  log_in(browser);
  EXPECT_NE(all_params[0].thumbprint, all_params.at(1).thumbprint);
}

TEST_F(DeskTest, TheRootsGetATokenMadeForTheirStatement) {
  log_in(browser);
  ASSERT_EQ(gathered.size(), 1U);
  const std::string& token = gathered[0].token;
  const std::string claims = token.substr(token.find('.') + 1);
  EXPECT_EQ(forms.size(), 2U);  // who it is; and then this one
  EXPECT_NE(claims, "");
  EXPECT_FALSE(gathered[0].payload.empty());
}

TEST_F(DeskTest, TheSecondTripShowsThePersonNothing) {
  const Answer first = get(browser, "/quorate/start?to=/");
  EXPECT_EQ(parameter(header(first, "Location"), "prompt"), "");
  const Answer second = get(browser, log_in_at_provider(header(first, "Location"), "00u1x7"));
  EXPECT_EQ(parameter(header(second, "Location"), "prompt"), "none");
  // OpenID Connect has the provider told who must still be there.
  EXPECT_TRUE(parameter(header(second, "Location"), "id_token_hint").starts_with("eyJ"));
}

TEST_F(DeskTest, AProviderThatMustShowSomethingMayDoSo) {
  const Answer first = get(browser, "/quorate/start?to=/");
  const Answer second = get(browser, log_in_at_provider(header(first, "Location"), "00u1x7"));
  const std::string url = header(second, "Location");
  const Answer third = get(browser,
                           "/quorate/callback?error=consent_required&iss=https%3A%2F%2Fid."
                           "example.com&state=" +
                               parameter(url, "state"));
  const std::string again = header(third, "Location");
  EXPECT_EQ(parameter(again, "prompt"), "");
  EXPECT_EQ(parameter(again, "nonce"), parameter(url, "nonce"));
  const Answer end = get(browser, log_in_at_provider(again, "00u1x7"));
  EXPECT_EQ(header(end, "Location"), "https://wiki.example.com/");
}

// Google calls it `immediate_failed`, and others know no `prompt` at all.
TEST_F(DeskTest, AProviderThatFailsSilentlyIsAskedAgainWithAPage) {
  const Answer first = get(browser, "/quorate/start?to=/");
  const Answer second = get(browser, log_in_at_provider(header(first, "Location"), "00u1x7"));
  const auto refused_with = [&](const std::string& error, const std::string& url) {
    return get(browser, "/quorate/callback?error=" + error +
                            "&iss=https%3A%2F%2Fid.example.com&state=" + parameter(url, "state"));
  };
  const Answer third = refused_with("immediate_failed", header(second, "Location"));
  EXPECT_EQ(parameter(header(third, "Location"), "prompt"), "");
  const Answer fourth = refused_with("immediate_failed", header(third, "Location"));
  EXPECT_EQ(fourth.status, 503U);  // that was no matter of the page
  const Answer again = get(browser, "/quorate/start?to=/");
  EXPECT_EQ(refused_with("access_denied", header(again, "Location")).status, 403U);
}

class ScopesTest : public DeskTest {
 protected:
  ScopesTest() {
    settings.scope = "openid email groups";
    settings.prompt = "select_account";
  }
};

// Groups in the first token alone would be of no use: the roots judge the second.
TEST_F(ScopesTest, TheRootsGetTheClaimsThatTheOperatorAsksFor) {
  log_in(browser);
  ASSERT_EQ(gathered.size(), 1U);
  const std::string& token = gathered[0].token;
  const std::size_t begin = token.find('.') + 1;
  const auto claims = nlohmann::json::parse(
      text_of(from_base64url(token.substr(begin, token.find('.', begin) - begin)).value()));
  EXPECT_EQ(claims.value("groups", nlohmann::json()), nlohmann::json::array({"eng"}));
}

TEST_F(ScopesTest, PeopleAreAskedWhoTheyAreOnce) {
  const Answer first = get(browser, "/quorate/start?to=/");
  EXPECT_EQ(parameter(header(first, "Location"), "prompt"), "select_account");
  const Answer second = get(browser, log_in_at_provider(header(first, "Location"), "00u1x7"));
  EXPECT_EQ(parameter(header(second, "Location"), "prompt"), "none");
  const Answer third = get(
      browser, "/quorate/callback?error=consent_required&iss=https%3A%2F%2Fid.example.com&state=" +
                   parameter(header(second, "Location"), "state"));
  EXPECT_EQ(parameter(header(third, "Location"), "prompt"), "");
}

class HintlessTest : public DeskTest {
 protected:
  HintlessTest() { settings.shows_tokens = false; }
};

TEST_F(HintlessTest, NoTokenIsShownInAUrl) {
  const Answer first = get(browser, "/quorate/start?to=/");
  const Answer second = get(browser, log_in_at_provider(header(first, "Location"), "00u1x7"));
  EXPECT_EQ(parameter(header(second, "Location"), "prompt"), "none");
  EXPECT_EQ(parameter(header(second, "Location"), "id_token_hint"), "");
  get(browser, log_in_at_provider(header(second, "Location"), "00u1x7"));
  const Answer bye = call(browser, browser.post("/quorate/logout"));
  EXPECT_TRUE(has(bye, "https://id.example.com/bye?client_id=quorate")) << bye.body;
  EXPECT_FALSE(has(bye, "id_token_hint"));
}

TEST_F(DeskTest, WhoeverAsksForHeadersAloneGetsThemAndBeginsNothing) {
  log_in(browser);
  const auto head = [&](const std::string& path) {
    http::Request request = browser.get(path);
    request.method = "HEAD";
    return call(browser, request);
  };
  EXPECT_EQ(head("/quorate/login?to=/").status, 200U);
  EXPECT_EQ(head("/quorate/session").status, 200U);
  EXPECT_EQ(head("/quorate/start?to=/").status, 405U);
  EXPECT_EQ(header(head("/quorate/callback?state=1.x&code=c"), "Allow"), "GET");
}

TEST_F(DeskTest, ABrowserThatWasHereIsSentOnWithoutAPage) {
  log_in(browser);
  now.unix_s += 300;
  now.steady_ms += 300'000;
  EXPECT_FALSE(session_of(browser));  // it died with its attestation
  const Answer answer = get(browser, "/quorate/login?to=/page");
  EXPECT_EQ(answer.status, 303U);
  EXPECT_EQ(parameter(header(answer, "Location"), "prompt"), "none");
  const Answer end = get(browser, log_in_at_provider(header(answer, "Location"), "00u1x7"));
  EXPECT_EQ(header(end, "Location"), "https://wiki.example.com/page");
  EXPECT_TRUE(session_of(browser));
}

TEST_F(DeskTest, WhoeverTheProviderNamesInTheEndIsWhoTheStatementIsAbout) {
  log_in(browser);
  const Answer again = get(browser, "/quorate/login?to=/");
  // Somebody else has logged in at the provider since, in the same browser.
  Answer answer = get(browser, log_in_at_provider(header(again, "Location"), "00u2bob"));
  EXPECT_EQ(gathered.size(), 1U);  // nobody was asked about bob with alice's statement
  answer = get(browser, log_in_at_provider(header(answer, "Location"), "00u2bob"));
  ASSERT_EQ(gathered.size(), 2U);
  EXPECT_EQ(all_params.back().identity.person, "corp:00u2bob");
  EXPECT_EQ(session_of(browser)->person, "corp:00u2bob");
}

TEST_F(DeskTest, WaitingShowsWhoHasVouched) {
  does_gather = false;
  roots = {{"eu", Root::State::vouched},
           {"us", Root::State::awaited},
           {"asia", Root::State::refused, "outside_hours", "opens at 8 <b>"}};
  Answer answer = log_in(browser);
  const std::string waiting = header(answer, "Location");
  answer = get(browser, waiting);
  EXPECT_EQ(answer.status, 200U);
  for (const char* text : {"http-equiv=\"refresh\"", "<strong>eu</strong> <span>vouches",
                           "outside_hours", "opens at 8 &lt;b&gt;"}) {
    EXPECT_TRUE(has(answer, text)) << text << "\n" << answer.body;
  }
  handler.logins().gathered(1, std::string("late"), now);
  answer = get(browser, waiting);
  EXPECT_EQ(header(answer, "Location"), "https://wiki.example.com/page");
  EXPECT_TRUE(session_of(browser));
}

TEST_F(DeskTest, ARefusalNamesTheRootAndTheCode) {
  roots = {{"eu", Root::State::refused, "requester_not_allowed", "nobody of that name may ask"}};
  outcome =
      Failure{attestation::Reason::rule_unmet, "0 of the 2 roots that are needed vouch for you"};
  const Answer answer = log_in(browser);
  EXPECT_EQ(answer.status, 403U);
  for (const char* text :
       {"requester_not_allowed", "nobody of that name", "rule_unmet", "/quorate/login?to=/page"}) {
    EXPECT_TRUE(has(answer, text)) << text << "\n" << answer.body;
  }
  EXPECT_FALSE(session_of(browser));
}

TEST_F(DeskTest, ARefusedProfileEndsItsSessionBeforeTheNextIsTried) {
  statement_version = 2;
  log_in(browser);
  ASSERT_TRUE(session_of(browser));
  does_gather = false;
  roots = {{"eu", Root::State::refused, "requester_not_allowed"}};
  Browser phone;
  log_in(phone);
  ASSERT_EQ(gathered.size(), 2U);
  handler.logins().gathered(gathered.back().login, Failure{attestation::Reason::rule_unmet, ""},
                            now);
  EXPECT_FALSE(session_of(browser));
}

TEST_F(DeskTest, RootsThatCannotBeReachedAreNoRefusal) {
  for (const char* code : {"too_few_nodes", "unreachable"}) {
    outcome = Failure{FailureCode::from_text(code), "2 nodes of eu are needed"};
    const Answer answer = log_in(browser);
    EXPECT_EQ(answer.status, 503U) << code;
    EXPECT_TRUE(has(answer, "Try again")) << answer.body;
  }
}

TEST_F(DeskTest, AProviderThatIsDownIsSaidAndAskedAgainLater) {
  is_provider_up = false;
  EXPECT_EQ(get(browser, "/quorate/start?to=/").status, 503U);
  is_provider_up = true;
  now.steady_ms += 3'000;
  EXPECT_EQ(get(browser, "/quorate/start?to=/").status, 303U);
}

TEST_F(DeskTest, AProviderWithoutPkceIsNotUsed) {
  discovery["code_challenge_methods_supported"] = {"plain"};
  is_discovery_sound = false;
  EXPECT_EQ(get(browser, "/quorate/start?to=/").status, 503U);
}

TEST_F(DeskTest, LoggingOutEndsTheSessionAndWhatIsKnownOfTheBrowser) {
  log_in(browser);
  const Answer page = get(browser, "/quorate/session");
  EXPECT_TRUE(has(page, "<strong>alice</strong>")) << page.body;
  const Browser thief = browser;  // who has copied the cookies
  const Answer bye = call(browser, browser.post("/quorate/logout"));
  EXPECT_EQ(bye.status, 200U);
  EXPECT_TRUE(has(bye, "https://id.example.com/bye?client_id=quorate&amp;id_token_hint=eyJ"))
      << bye.body;
  EXPECT_TRUE(browser.cookies.empty());
  EXPECT_FALSE(session_of(thief));
  EXPECT_EQ(get(browser, "/quorate/login?to=/").status, 200U);  // the page with the button
}

TEST_F(DeskTest, ALogoutThatIsNotDurableSaysSo) {
  log_in(browser);
  is_disk_full = true;
  EXPECT_EQ(call(browser, browser.post("/quorate/logout")).status, 503U);
  EXPECT_TRUE(session_of(browser));
}

TEST_F(DeskTest, PagesMayLoadNothingAndStandInNoFrame) {
  const Answer page = get(browser, "/quorate/login?to=/");
  const std::string policy = header(page, "Content-Security-Policy");
  EXPECT_NE(policy.find("default-src 'none'"), std::string::npos);
  EXPECT_NE(policy.find("frame-ancestors 'none'"), std::string::npos);
  EXPECT_EQ(policy.find("unsafe"), std::string::npos);
  EXPECT_EQ(header(page, "Cache-Control"), "no-store");
  // Nor may a page that opened it look at its address, where the provider's codes stand.
  EXPECT_EQ(header(page, "Cross-Origin-Opener-Policy"), "same-origin");
}

TEST_F(DeskTest, OneCookieServesAllResourcesOfASite) {
  log_in(browser, "/page");
  const std::string cookie = browser.cookies["__Host-quorate-session"];
  Answer answer = get(browser, "/quorate/login?to=/admin/users");
  answer = get(browser, log_in_at_provider(header(answer, "Location"), "00u1x7"));
  EXPECT_EQ(header(answer, "Location"), "https://wiki.example.com/admin/users");
  EXPECT_NE(browser.cookies["__Host-quorate-session"], cookie);
  EXPECT_TRUE(session_of(browser, "wiki"));
  EXPECT_TRUE(session_of(browser, "wiki/admin"));
  const Answer page = get(browser, "/quorate/session");
  EXPECT_TRUE(has(page, "<strong>wiki/admin</strong>")) << page.body;
}

TEST_F(DeskTest, TwoTabsLogInSideBySide) {
  const std::string first = header(get(browser, "/quorate/start?to=/one"), "Location");
  const std::string second = header(get(browser, "/quorate/start?to=/two"), "Location");
  Answer answer = get(browser, log_in_at_provider(first, "00u1x7"));
  answer = get(browser, log_in_at_provider(header(answer, "Location"), "00u1x7"));
  EXPECT_EQ(header(answer, "Location"), "https://wiki.example.com/one");
  answer = get(browser, log_in_at_provider(second, "00u1x7"));
  answer = get(browser, log_in_at_provider(header(answer, "Location"), "00u1x7"));
  EXPECT_EQ(header(answer, "Location"), "https://wiki.example.com/two");

  const std::string third = header(get(browser, "/quorate/login?to=/three"), "Location");
  const std::string fourth = header(get(browser, "/quorate/login?to=/four"), "Location");
  Browser late = browser;  // its answer is under way while the other tab's arrives
  get(browser, log_in_at_provider(third, "00u1x7"));
  answer = get(late, log_in_at_provider(fourth, "00u1x7"));
  EXPECT_EQ(header(answer, "Location"), "https://wiki.example.com/four");
}

TEST_F(DeskTest, WhereNobodyMayGoNobodyIsSentToTheProvider) {
  const Answer answer = get(browser, "/quorate/start?to=/nobody");
  EXPECT_EQ(answer.status, 403U);
  EXPECT_TRUE(has(answer, "<code>resource</code>"));
}

TEST_F(DeskTest, WithoutTlsTheCookiesHaveOtherNames) {
  Browser local("127.0.0.1:8080");
  get(local, "/quorate/start?to=/");
  ASSERT_EQ(local.cookies.size(), 1U);
  EXPECT_EQ(local.cookies.begin()->first, "quorate-browser");
  get(browser, "/quorate/start?to=/");
  EXPECT_EQ(browser.cookies.begin()->first, "__Host-quorate-browser");
}

}  // namespace
}  // namespace quorate::login
