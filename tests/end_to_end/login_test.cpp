// A person with a browser, from a closed door to the page behind it: Chromium, nginx, the gateway,
// an identity provider and two quorums, of which none knows the others but by their keys.

#include <gmock/gmock.h>

#include <list>
#include <nlohmann/json.hpp>

#include "tests/end_to_end/dev_quorum.h"
#include "tests/end_to_end/port.h"
#include "tests/end_to_end/provider.h"
#include "tests/end_to_end/proxies.h"
#include "tests/end_to_end/server.h"
#include "tests/support/places.h"
#include "tests/support/policy_text.h"

namespace quorate::testing {
namespace {

using ::testing::HasSubstr;

class Login : public DevQuorum {
 protected:
  static void SetUpTestSuite() {
    begin("--custody file");
    provider_ = std::make_unique<Provider>();
    alice_ = provider_->subject("alice");
    provider_->allow("bob", "quorate");
    site_port_ = free_port();
    gateway_port_ = free_port();
    status_port_ = free_port();
    provider_->send_people_back_to(site() + "/quorate/callback");
    const Ended other = run("quorate dev up --dir e --custody file && quorate dev down --dir e");
    if (other.exit != 0) throw std::runtime_error("the other quorum: " + shown(other));
    for (const char* name : {"alpha", "bravo", "charlie"}) {
      shell().write(std::string("e/nodes/") + name + "/policy.toml", node_policy());
    }
    set_policy({"alpha", "bravo", "charlie"}, node_policy());
    write_gateway();
    run("cp -r d/client watched && cp -r d/client desk");
    run("mkdir -p html && echo '<h1>The wiki</h1>' >html/page.html");
    nginx_line_ = nginx_site(shell(), {site_port_, free_port()});
  }
  static void TearDownTestSuite() {
    provider_.reset();
    run("quorate dev down --dir e");
    DevQuorum::TearDownTestSuite();
  }
  void SetUp() override {
    DevQuorum::SetUp();
    const Ended up = run("quorate dev up --dir e");
    ASSERT_EQ(up.exit, 0) << shown(up);
    gateway_.emplace(
        shell(),
        std::vector<std::string>{places::programs() + "/quorate-gateway", "run", "gateway.toml"},
        gateway_port_, "gateway.log");
    nginx_.emplace(shell(), nginx_line_, site_port_, "nginx.log");
  }

  static std::string site() { return "https://wiki.localhost:" + site_port_; }

  static std::string node_policy() {
    return "version = 1\n\n[[issuer]]\nname = \"corp\"\nurl = \"" + provider_->issuer() +
           "\"\nca_file = \"" + provider_->ca_file().string() +
           "\"\naudience = \"terminals\"\nalgorithms = [\"ES256\"]\n" +
           person_at_corp("alice", alice_) + group("staff", {"alice"}) +
           "[[profile]]\nname = 'browsers'\nroot = 'access'\nstatement = 'access'\n"
           "requester = { groups = ['staff'], evidence = 'oidc', client = { id = 'quorate', url = "
           "'" +
           provider_->issuer() +
           "' } }\n"
           "[profile.access]\n"
           "audiences = [\"https://gateway.dev\"]\nresources = [\"wiki\"]\nactions = [\"use\"]\n";
  }

  static std::string key_of(const std::string& quorum) {
    return nlohmann::json::parse(
               run("quorate root show access --json --home " + quorum + "/client").out)
        .at("root_id");
  }

  static void write_gateway() {
    std::string policy;
    for (const auto& [name, quorum] : {std::pair{"eu", "d"}, std::pair{"us", "e"}}) {
      policy += std::string("[[root]]\nname = \"") + name + "\"\ntype = \"ed25519\"\nkey = \"" +
                key_of(quorum) + "\"\noperator = \"ops-" + name + "\"\n";
    }
    shell().write("policy.toml", policy + "[require]\nrule = \"2 of (eu, us)\"\n");
    shell().write(
        "gateway.toml",
        "name = \"https://gateway.dev\"\nsocket = \"socket\"\nlisten = \"127.0.0.1:" +
            gateway_port_ +
            "\"\npolicy = \"policy.toml\"\nmemory = \"gateway.db\"\n"
            "not_demanded = [\"bundle\", \"revocation\"]\n\n"
            "[[route]]\npath = \"/*\"\nresource = \"wiki\"\naction = \"use\"\n\n"
            "[login]\nprovider = \"corp\"\nurl = \"" +
            provider_->issuer() + "\"\nca_file = \"" + provider_->ca_file().string() +
            "\"\nclient_id = \"quorate\"\npublic_client = true\nalgorithms = [\"ES256\"]\n"
            "person = [{ name = \"alice\", subject = \"" +
            alice_ + "\" }]\nsites = [\"" + site() +
            "\"]\nquorums = [\"d/client\", \"e/client\"]\n\n[status]\nlisten = \"127.0.0.1:" +
            status_port_ + "\"\nquorums = [\"watched\"]\nevery = \"1s\"\n");
  }

  // Steps of script/browser, in one browser that knew nobody before.
  static Ended browse(const std::string& steps) {
    shell().write("steps", steps);
    return run("'" + places::tree() + "/script/browser' <steps");
  }
  // To the page, by way of the login page and the provider's.
  static std::string log_in_as(const std::string& user) {
    return "open " + site() + "/page.html?a=1&b=2\nshot login.png\npress Continue with corp\n" +
           "type #username " + user + "\ntype #password " + Provider::user_password +
           "\npress OK\npress Continue\n";
  }
  static std::string logs() {
    return "\ngateway: " + shell().read("gateway.log") + "\nnginx: " + shell().read("nginx.log");
  }

  static std::unique_ptr<Provider> provider_;
  static std::string alice_;
  static std::string site_port_;
  static std::string gateway_port_;
  static std::string status_port_;
  static std::vector<std::string> nginx_line_;
  std::optional<Server> gateway_;
  std::optional<Server> nginx_;
};
std::unique_ptr<Provider> Login::provider_;
std::string Login::alice_;
std::string Login::site_port_;
std::string Login::gateway_port_;
std::string Login::status_port_;
std::vector<std::string> Login::nginx_line_;

TEST_F(Login, APersonGetsToThePageAndOutAgain) {
  const Ended seen = browse(log_in_as("alice") + "wait The wiki\nurl\nopen " + site() +
                            "/quorate/session\nwait You are alice here\nshot session.png\n"
                            "press Log out\nwait You are logged out\nshot goodbye.png\nopen " +
                            site() + "/page.html\nwait Continue with corp\n");
  EXPECT_EQ(seen.exit, 0) << shown(seen) << logs();
  EXPECT_EQ(seen.out, site() + "/page.html?a=1&b=2\n");
}

// To a program the login page would look like the page that it asked for.
TEST_F(Login, IsForBrowsersAlone) {
  const std::string call = "curl -sS -o body -w '%{http_code} %{redirect_url}' ";
  EXPECT_EQ(run(call + site() + "/page.html").out, "401 ");
  EXPECT_EQ(run(call + "-H 'Accept: text/html' " + site() + "/page.html").out,
            "303 " + site() + "/quorate/login?to=/page.html");
}

TEST_F(Login, WhomNoRootKnowsIsToldWhoRefusedAndWhy) {
  const Ended seen =
      browse(log_in_as("bob") + "wait Your access was not approved\nshot refused.png\ntext\n");
  EXPECT_EQ(seen.exit, 0) << shown(seen) << logs();
  EXPECT_THAT(seen.out, HasSubstr("eu refuses requester_not_allowed"));
  EXPECT_THAT(seen.out, HasSubstr("us refuses requester_not_allowed"));
}

TEST_F(Login, AQuorumThatIsDownIsNamed) {
  ASSERT_EQ(run("quorate dev down --dir e").exit, 0);
  const Ended seen =
      browse(log_in_as("alice") +
             "wait Too few authorization servers can be reached\nshot down.png\ntext\n");
  EXPECT_EQ(seen.exit, 0) << shown(seen) << logs();
  EXPECT_THAT(seen.out, HasSubstr("eu vouches for you"));
  EXPECT_THAT(seen.out, HasSubstr("us can\u2019t be reached"));
}

// `quorate dev up` would not find these nodes again.
class LoginAfterMoves : public Login {};

// The cards are carried by a home that the gateway does not use.
TEST_F(LoginAfterMoves, LoginsAndTheStatusPageFollowWithoutARestart) {
  std::list<Server> moved;
  for (const char* name : {"bravo", "charlie"}) {
    const std::string port = free_port();
    const std::string set = "n=" + node(name).string() + " a=127.0.0.1:" + port + "; ";
    stop_node(name);
    const Ended written = run(set + "quorate-node move $n --address $a --listen $a");
    ASSERT_EQ(written.exit, 0) << shown(written);
    moved.emplace_back(
        shell(),
        std::vector<std::string>{places::programs() + "/quorate-node", "run", node(name).string()},
        port, std::string(name) + ".log");
    const Ended carried =
        run(set + "quorate-node card $n -o $n.card && quorate roster add $n.card --home desk");
    ASSERT_EQ(carried.exit, 0) << shown(carried);
  }
  const Ended seen = browse(log_in_as("alice") + "wait The wiki\n");
  EXPECT_EQ(seen.exit, 0) << shown(seen) << logs();
  const Ended all_up = until(0, "test $(curl -sS http://127.0.0.1:" + status_port_ +
                                    "/metrics | grep -c '^quorate_node_up{.* 1$') = 3");
  EXPECT_EQ(all_up.exit, 0) << shown(all_up) << logs();
}

}  // namespace
}  // namespace quorate::testing
