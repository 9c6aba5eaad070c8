// `quorate login` by people whom no node has heard of: a real identity provider, three nodes, and
// sshd.

#include <gmock/gmock.h>

#include "tests/end_to_end/dev_quorum.h"
#include "tests/end_to_end/port.h"
#include "tests/end_to_end/provider.h"
#include "tests/end_to_end/server.h"
#include "tests/end_to_end/sshd.h"
#include "tests/support/places.h"

namespace quorate::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class GuestLogin : public DevQuorum {
 protected:
  static void SetUpTestSuite() {
    begin("--custody file");
    provider_ = std::make_unique<Provider>();
    port_ = free_port();
    provider_->send_people_back_to("http://127.0.0.1:" + port_ + "/callback");
    provider_->hire("dana", {"eng", "all"});
    provider_->hire("sam", {"sales", "all"});
    for (const std::string user : {"dana", "sam"}) {
      shell().write(user + ".visit", provider_->browser_of(user));
      shell().write(user + ".browser", "#!/bin/sh\necho >>trips\ncurl -sf --noproxy '*' \"$(sh " +
                                           user + ".visit \"$1\")\"\n");
    }
    run("chmod +x *.browser; quorate root show ssh-users --format ssh >user_ca.pub");
  }
  static void TearDownTestSuite() {
    provider_.reset();
    DevQuorum::TearDownTestSuite();
  }
  void SetUp() override {
    DevQuorum::SetUp();
    run("rm -rf laptop trips; mkdir laptop");
    for (const char* name : {"alpha", "bravo", "charlie"})
      allow(name, provider_->issuer(), provider_->ca_file());
  }

  static void allow(const std::string& name, const std::string& issuer,
                    const std::filesystem::path& ca_file) {
    const Ended allowed =
        run("quorate-node allow-login " + node(name).string() + " --yes --issuer " + issuer +
            " --client-id quorate --claim groups=eng --email-domain example.com --ca-file " +
            ca_file.string());
    ASSERT_EQ(allowed.exit, 0) << shown(allowed);
  }

  // On a computer that has nothing but the roster.
  static std::string login(const std::string& browser, const std::string& options = "") {
    return "env -u QUORATE_HOME -u XDG_CONFIG_HOME -u DISPLAY -u WAYLAND_DISPLAY "
           "HOME=$PWD/laptop BROWSER=" +
           browser + " quorate login --roster d/client/roster.toml --port " + port_ +
           " --ca-file " + provider_->ca_file().string() + " " + options;
  }

  static void expect_a_shell_as(const std::string& user) {
    const Sshd sshd(shell(), "user_ca.pub", user);
    const Ended in = run(sshd.login("laptop/.ssh/id_ed25519", "echo inside"));
    EXPECT_EQ(in.out, "inside\n") << shown(in) << sshd.log();
  }

  static std::unique_ptr<Provider> provider_;
  static std::string port_;
};
std::unique_ptr<Provider> GuestLogin::provider_;
std::string GuestLogin::port_;

TEST_F(GuestLogin, ANewEmployeeHasAShellAndAsksTheProviderOnceFromTheSecondDayOn) {
  const Ended first = run(login("./dana.browser"));
  ASSERT_EQ(first.exit, 0) << shown(first);
  EXPECT_THAT(first.out, HasSubstr("/id_ed25519 dana@SERVER"));
  expect_a_shell_as("dana");

  stop_node("alpha");
  run("rm trips laptop/.ssh/id_ed25519-cert.pub");
  const Ended second = run(login("./dana.browser"));
  ASSERT_EQ(second.exit, 0) << shown(second);
  EXPECT_EQ(shell().read("trips"), "\n");
  expect_a_shell_as("dana");
}

TEST_F(GuestLogin, SomebodyOutsideTheGroupIsToldWhy) {
  const Ended refused = run(login("./sam.browser", "--user sam"));
  EXPECT_EQ(refused.exit, 1) << shown(refused);
  EXPECT_THAT(refused.complaints, HasSubstr("groups"));
  EXPECT_THAT(refused.complaints, HasSubstr("eng"));
  EXPECT_THAT(refused.complaints, HasSubstr("sales"));
  EXPECT_NE(run("test -e laptop/.ssh/id_ed25519-cert.pub").exit, 0);
}

TEST_F(GuestLogin, NobodyGetsAnotherPersonsNameByAskingForIt) {
  const Ended done = run(login("./dana.browser", "--user root"));
  ASSERT_EQ(done.exit, 0) << shown(done);
  EXPECT_THAT(run("ssh-keygen -Lf laptop/.ssh/id_ed25519-cert.pub | grep -A1 Principals").out,
              AllOf(HasSubstr("dana"), Not(HasSubstr("root"))));
}

TEST_F(GuestLogin, WithoutABrowserOrADeviceFlowThePersonPastesAnAddress) {
  const Ended done = run("rm -f typed; mkfifo typed; " + login("", "--user dana") +
                         " 2>&1 <typed | { exec 3>typed; while read -r line; do echo \"$line\"; "
                         "case $line in https:*) sh dana.visit \"$line\" >&3 ;; esac; done; }");
  ASSERT_THAT(done.out, HasSubstr("You are logged in as dana")) << shown(done);
  expect_a_shell_as("dana");
}

TEST_F(GuestLogin, OneOperatorAloneSendsNobodyToAProvider) {
  for (const char* name : {"alpha", "bravo"})
    ASSERT_EQ(run("quorate-node allow-login --off --yes " + node(name).string()).exit, 0);
  const Ended refused = run(login("./dana.browser"));
  EXPECT_EQ(refused.exit, 1) << shown(refused);
  EXPECT_THAT(refused.complaints, HasSubstr("allow-login"));
  EXPECT_NE(run("test -e trips").exit, 0);
}

TEST_F(GuestLogin, TheDeviceFlowWorksOnlyIfItsTokenIsBoundToTheRequest) {
  const std::string port = free_port();
  const std::filesystem::path ca_file = provider_->ca_file();
  const Server device(shell(),
                      {"/usr/bin/python3", places::tree() + "/tests/end_to_end/device_provider.py",
                       port, ca_file, ca_file.parent_path() / "tls.key"},
                      port, "device.log");
  for (const char* name : {"alpha", "bravo", "charlie"})
    allow(name, "https://127.0.0.1:" + port, ca_file);

  const Ended done = run(login("", "--user erin"));
  ASSERT_EQ(done.exit, 0) << shown(done) << shell().read("device.log");
  EXPECT_THAT(done.complaints, HasSubstr("WDJB-MJHT"));
  expect_a_shell_as("erin");

  const Ended unbound = run("touch drop-nonce; " + login("", "--device"));
  EXPECT_EQ(unbound.exit, 1) << shown(unbound);
  EXPECT_THAT(unbound.complaints, HasSubstr("--paste"));
}

}  // namespace
}  // namespace quorate::testing
