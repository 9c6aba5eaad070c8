#include "client/gateway/login/sessions.h"

#include "tests/client/gateway/login/login_fixture.h"

namespace quorate::login {
namespace {

class StoredSessions : public LoginFixture {
 protected:
  void open(const std::string& cookie, const std::string& old_cookie, const std::string& person,
            const std::string& site = "wiki", std::uint64_t expires_s = 2'000) {
    ASSERT_TRUE(store.change(1'000, [&](Sessions& sessions) {
      return sessions.open(
          cookie, old_cookie,
          {site, person, person, site, "use", cookie, expires_s, expires_s, "{}", "web"});
    }));
  }
  std::string person_at(const std::string& cookie, std::uint64_t now_s = 1'000,
                        const std::string& site = "wiki") {
    const std::vector<Session> all = store.all_of(cookie, site, now_s).value();
    return all.empty() ? "nobody" : all.front().person;
  }
  void restart() {
    memory.reset();
    memory = gateway::Memory::open(folder / "memory.db").value();
  }
};

TEST_F(StoredSessions, EndWithTheirAttestationThoughTheClockGoesBack) {
  open("1", "", "alice");
  restart();
  EXPECT_EQ(person_at("1", 1'999), "alice");
  EXPECT_EQ(person_at("1", 1'999, "shop"), "nobody");
  EXPECT_EQ(person_at("1", 2'000), "nobody");
  EXPECT_EQ(person_at("1", 1'500), "nobody");
}

TEST_F(StoredSessions, MoveToTheNewCookieAndTheOldOneGainsNothing) {
  open("old", "", "alice");
  open("new", "old", "alice", "wiki:9443");
  restart();
  EXPECT_EQ(person_at("old", 1'059), "alice");
  EXPECT_EQ(person_at("old", 1'059, "wiki:9443"), "nobody");
  EXPECT_EQ(person_at("old", 1'060), "nobody");
  EXPECT_EQ(person_at("new", 1'999), "alice");
  EXPECT_EQ(person_at("new", 1'999, "wiki:9443"), "alice");
}

TEST_F(StoredSessions, NeverPassFromOnePersonToAnother) {
  open("planted", "", "mallory", "shop");
  open("new", "planted", "alice");
  restart();
  EXPECT_EQ(person_at("new", 1'000, "shop"), "nobody");
  EXPECT_EQ(person_at("planted"), "nobody");
  EXPECT_EQ(person_at("planted", 1'000, "shop"), "nobody");
}

TEST_F(StoredSessions, OfOnePersonTakeNobodysRoom) {
  open("bob", "", "bob", "wiki", 1'100);
  for (std::size_t i = 0; i <= Sessions::max_of_a_person; ++i)
    open(std::to_string(i), "", "alice", "wiki", 2'000 + i);
  EXPECT_EQ(person_at("0") + " " + person_at("1") + " " + person_at("bob"), "nobody alice bob");
}

TEST_F(StoredSessions, OfAPersonEndAtAllSitesWithALogout) {
  open("1", "", "alice");
  open("2", "", "alice", "shop");
  open("3", "", "bob");
  ASSERT_TRUE(
      store.change(1'000, [](Sessions& sessions) { return sessions.close_all_of("alice"); }));
  restart();
  EXPECT_EQ(person_at("1") + " " + person_at("2", 1'000, "shop") + " " + person_at("3"),
            "nobody nobody bob");
}

}  // namespace
}  // namespace quorate::login
