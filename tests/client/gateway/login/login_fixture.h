// A gateway's desk, browsers that keep cookies as browsers do, and a provider whose key the test
// holds. Nobody is on a network: World performs the desk's tasks itself.

#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "client/gateway/login/login_handler.h"
#include "tests/support/provider_key.h"
#include "tests/support/seeded_entropy.h"
#include "tests/support/temporary_folder.h"

namespace quorate::login {

Settings settings_of(const std::string& toml);
std::string usual_settings();

// One browser at one host.
class Browser {
 public:
  explicit Browser(std::string host = "wiki.example.com") : host_(std::move(host)) {}

  http::Request get(const std::string& url) const;  // a path with its query, or a URL of this host
  http::Request post(const std::string& path, const std::string& fetch_site = "same-origin") const;
  void take(const Answer& answer);  // its cookies

  std::map<std::string, std::string> cookies;

 private:
  std::string host_;
};

// Of the gateway's routes.
std::optional<LoginTarget> aim_at(const Site& site, const Destination& wanted);

std::string header(const Answer& answer, const std::string& name);
// What stands in a URL's query.
std::string parameter(const std::string& url, const std::string& name);

class LoginFixture : public ::testing::Test {
 protected:
  LoginFixture();

  // Asks, does what the desk wants done, and gives the answer in the end.
  Answer call(Browser& browser, const http::Request& request);
  Answer get(Browser& browser, const std::string& url) { return call(browser, browser.get(url)); }

  // At the provider, as this user: gives where the browser is sent back to.
  std::string log_in_at_provider(const std::string& authorization_url, const std::string& subject);
  // All of it, from the button to the last redirect.
  Answer log_in(Browser& browser, const std::string& to = "/page",
                const std::string& subject = "00u1x7");
  std::optional<Session> session_at(std::string_view host, const std::string& cookies,
                                    const std::string& resource, const std::string& action);
  std::optional<Session> session_of(const Browser& browser, const std::string& resource = "wiki");

  void perform(const Task& task);
  void perform(const oidc::Fetch& task);
  void perform(const RequestToken& task);
  void perform(const Compose& task);
  void perform(const Gather& task);

  // What a test may change of the others' conduct.
  nlohmann::json discovery;
  bool is_discovery_sound = true;
  bool is_provider_up = true;
  std::function<void(nlohmann::json& claims)> spoil_token = [](nlohmann::json&) {};
  std::variant<std::string, Failure> outcome = std::string("the envelope");
  std::vector<Root> roots;
  bool does_gather = true;
  int statement_version = 1;

  std::vector<Gather> gathered;  // what the roots were asked
  std::vector<Params> all_params;
  std::vector<std::string> forms;  // to the token endpoint

  Settings settings;
  testing::SeededEntropy entropy{1};
  testing::TemporaryFolder folder;
  std::unique_ptr<gateway::Memory> memory = gateway::Memory::open(folder / "memory.db").value();
  bool is_disk_full = false;
  SessionStore store{[this](const auto& task) -> Status {
    return is_disk_full ? Status(fail(Code::io, "full")) : task(*memory);
  }};
  LoginHandler handler;
  Moment now{1'800'000'000, 5'000'000};

 private:
  struct Grant {
    std::string subject;
    std::string nonce;
    std::string challenge;
    std::string scope;
  };
  std::map<std::string, Grant> codes_;
};

}  // namespace quorate::login
