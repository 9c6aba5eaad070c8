// Nothing that strangers do may grow without end, or take the place of people.

#include "client/gateway/login/logins.h"

#include "tests/client/gateway/login/login_fixture.h"

namespace quorate::login {
namespace {

class LoginLimits : public LoginFixture {
 protected:
  static Logins::Limits few() {
    Logins::Limits limits;
    limits.all = 4;
    limits.of_a_browser = 2;
    return limits;
  }
  // Begins a login, whose browser is then at the provider.
  std::uint64_t begin(const std::string& browser) {
    return logins
        .begin({browser, &settings.sites[0], {"https://wiki.example.com", "wiki", "use"}, "/", {}},
               now)
        .value();
  }
  void SetUp() override {
    begin("first");
    const Task task = logins.take_tasks().at(0);
    const nlohmann::json keys = {{"keys", nlohmann::json::array()}};
    ASSERT_TRUE(logins.fetched(std::get<oidc::Fetch>(task).ticket,
                               oidc::Documents{keys.dump(), {}, discovery.dump()}, now));
    logins.forget("first", "");
  }

  Logins logins{settings, store, entropy, few()};
};

TEST_F(LoginLimits, ABrowserThatBeginsOverAndOverHasTheNewestOnly) {
  const std::uint64_t first = begin("a");
  const std::uint64_t second = begin("a");
  const std::uint64_t third = begin("a");
  EXPECT_EQ(logins.find(first, "a", now), nullptr);
  EXPECT_NE(logins.find(second, "a", now), nullptr);
  EXPECT_NE(logins.find(third, "a", now), nullptr);
}

TEST_F(LoginLimits, StrangersMakeRoomForNewerOnes) {
  const std::uint64_t first = begin("a");
  for (const char* browser : {"b", "c", "d", "e"}) begin(browser);
  EXPECT_EQ(logins.size(), 4U);
  EXPECT_EQ(logins.find(first, "a", now), nullptr);
}

TEST_F(LoginLimits, WhatTookTooLongIsDropped) {
  begin("a");
  now.steady_ms += 600'000;
  begin("b");
  EXPECT_EQ(logins.size(), 1U);
}

TEST_F(LoginLimits, AnswersThatNobodyWaitsForArePassedOver) {
  const std::uint64_t id = begin("a");
  logins.exchanged(id, fail(Code::internal, "late"), now);
  logins.composed(id, fail(Code::internal, "late"), now);
  logins.gathered(id, std::string("an envelope"), now);
  logins.gathered(99, std::string("an envelope"), now);
  EXPECT_EQ(logins.find(id, "a", now)->step, Step::away);
}

TEST_F(LoginLimits, OnePersonWithManyBrowsersTakesNobodysRoom) {
  Browser browser;
  log_in(browser);
  for (int i = 0; i < 120; ++i) {
    browser.cookies.erase("__Host-quorate-browser");
    get(browser, "/quorate/start?to=/");
  }
  EXPECT_EQ(handler.logins().size(), Logins::Limits().of_a_browser);
}

TEST_F(LoginLimits, WorkThatNeverEndsEndsTheLogin) {
  LoginFixture::does_gather = false;
  Browser browser;
  const std::string waiting = header(log_in(browser), "Location");
  now.steady_ms += 60'000;
  const Answer answer = get(browser, waiting);
  EXPECT_EQ(answer.status, 504U);
  EXPECT_NE(answer.body.find("timed_out"), std::string::npos);
}

TEST_F(LoginLimits, AProviderThatNamesAnotherEachTimeIsNotAskedForEver) {
  Browser browser;
  Answer answer = get(browser, "/quorate/start?to=/");
  for (int i = 0; i < 9 && answer.status == 303; ++i) {
    answer = get(browser, log_in_at_provider(header(answer, "Location"), std::to_string(i)));
  }
  EXPECT_EQ(answer.status, 503U);
  EXPECT_TRUE(gathered.empty());
}

}  // namespace
}  // namespace quorate::login
