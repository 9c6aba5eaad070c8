// Two roots before a login: by the gateway's word, and with nothing but stock sshds.

#include <gmock/gmock.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <iterator>

#include "tests/end_to_end/example.h"
#include "tests/end_to_end/gateway.h"
#include "tests/end_to_end/sshd.h"
#include "tests/support/places.h"

namespace quorate::testing {
namespace {

using ::testing::HasSubstr;

class GatewaySshd : public GatewayTest {
 protected:
  GatewaySshd() {
    shell_(
        "id -un | tr -d '\\n' >me; for ca in ca-eu ca-us; do ssh-keygen -q -t ed25519 -N '' -C $ca "
        "-f $ca; done");
  }

  // As `quorate ssh-cert` leaves it: KEY-cert.pub, for the user who runs the test.
  void certify(const std::string& key, const std::string& ca, int serial) {
    const Ended ended = shell_(
        "test -f " + key + " || ssh-keygen -q -t ed25519 -N '' -f " + key + "\nssh-keygen -q -s " +
        ca + " -I alice -n $(cat me) -V -1m:+5m -z " + std::to_string(serial) + " " + key + ".pub");
    ASSERT_EQ(ended.exit, 0) << shown(ended);
  }

  // sshd runs commands only from where nobody but root could have put them.
  static bool is_safe(std::filesystem::path path) {
    if (geteuid() != 0) return false;
    for (;; path = path.parent_path()) {
      struct stat found{};
      if (stat(path.c_str(), &found) != 0 || found.st_uid != 0 || (found.st_mode & 022) != 0) {
        return false;
      }
      if (path == path.root_path()) return true;
    }
  }
};

TEST_F(GatewaySshd, ACertificateCountsWithAnAttestationBesideIt) {
  const std::string program = places::programs() + "/quorate-gateway";
  if (!is_safe(program)) GTEST_SKIP() << "sshd takes no command from " << program;
  std::string ca = shell_.read("ca-eu.pub");
  ca.pop_back();
  toml_ += "[ssh]\nroots = [\"" + ca + "\"]\nresource = \"ssh/bastion\"\naction = \"login\"\n";
  start_gateway();
  const std::string folder = shell_.folder().string();
  shell_.write("00-quorate.conf",
               example("sshd/quorate.conf",
                       {{"#AuthorizedPrincipals", "AuthorizedPrincipals"},
                        {"/var/lib/quorate-krl/revoked_keys", "/dev/null"},
                        {"/usr/bin/quorate-gateway", program},
                        {"/run/quorate-gateway/socket", folder + "/socket"},
                        {"CommandUser quorate-sshd", "CommandUser " + shell_.read("me")},
                        {"/etc/quorate/ssh_user_ca.pub", folder + "/ca-eu.pub"}}));
  // The site's own settings come after it, and would let everybody with a certificate in.
  const Sshd sshd(shell_, "ca-eu.pub", shell_.read("me"),
                  "Include " + folder + "/00-quorate.conf\n");
  certify("id", "ca-eu", 17);
  const std::string login = sshd.login("id", "echo in");
  EXPECT_NE(shell_(login).exit, 0);

  person_.statement["act"] = "login";
  const std::string account = "ssh/bastion/" + shell_.read("me");
  const std::string deposit =
      " | curl -sS --data-binary @- http://127.0.0.1:" + port_ + "/quorate/certificate";
  EXPECT_EQ(shell_("cat id-cert.pub " + attest(account, {"eu"}) + deposit).out, "rule_unmet\n");
  EXPECT_NE(shell_(login).exit, 0);
  EXPECT_EQ(shell_("cat id-cert.pub " + attest(account) + deposit).out, "kept\n") << gateway_log();
  const Ended in = shell_(login);
  EXPECT_EQ(in.out, "in\n") << shown(in) << sshd.log() << gateway_log();

  certify("other", "ca-eu", 17);  // the attestation is for the key, not the serial
  EXPECT_NE(shell_(sshd.login("other", "echo in")).exit, 0);
  certify("id", "ca-eu", 18);
  EXPECT_EQ(shell_(login).out, "in\n") << gateway_log();
  stop_gateway(SIGTERM);
  EXPECT_NE(shell_(login).exit, 0);
}

// The ways without a helper, as docs/use/gateway-by-hand.md has them.
class StockSshd : public GatewaySshd {
 protected:
  // How a person reaches the hosts of the test: with these keys, and their certificates beside
  // them.
  void write_client_config(const std::string& hosts) {
    shell_.write("ssh_config", hosts + "Host *\nHostName 127.0.0.1\nUser " + shell_.read("me") +
                                   "\nIdentitiesOnly yes\nIdentityAgent none\nBatchMode yes\n"
                                   "StrictHostKeyChecking no\nUserKnownHostsFile /dev/null\n");
  }
  // What the page has its readers copy, from the line that begins so.
  static std::string lines_of_page(const std::string& first) {
    std::ifstream in(places::tree() + "/docs/use/gateway-by-hand.md");
    const std::string page(std::istreambuf_iterator<char>(in), {});
    const std::size_t begin = page.find("\n" + first) + 1;
    return page.substr(begin, page.find("```", begin) - begin);
  }
  std::string identity(const std::string& name) const {
    return "IdentityFile " + (shell_.folder() / name).string() + "\n";
  }
};

// One sshd behind the other, each with a root of its own.
TEST_F(StockSshd, BehindAnotherWantsACertificateOfEachRoot) {
  const std::string me = shell_.read("me");
  const Shell inner_shell;
  inner_shell.write("ca.pub", shell_.read("ca-us.pub"));
  const Sshd inner(inner_shell, "ca.pub", me);
  std::string settings = lines_of_page("PermitOpen 127.0.0.1:2222");
  settings.replace(settings.find("2222"), 4, inner.port());
  const Sshd outer(shell_, "ca-eu.pub", me, settings);
  write_client_config("Host outer\nPort " + outer.port() + "\n" + identity("first") +
                      "Host inner\nPort " + inner.port() + "\nProxyJump outer\n" +
                      identity("second"));
  const std::string login = "ssh -F ssh_config inner echo in";
  certify("first", "ca-eu", 1);
  certify("second", "ca-us", 1);
  EXPECT_EQ(shell_(login).out, "in\n") << outer.log() << inner.log();
  certify("second", "ca-eu", 2);
  EXPECT_NE(shell_(login).exit, 0);
  certify("second", "ca-us", 3);
  certify("first", "ca-us", 4);
  EXPECT_NE(shell_(login).exit, 0);
}

// Whoever has the outer root alone gets to the inner sshd's port, and has nothing of it.
TEST_F(StockSshd, TheOuterOneIsGoodForNothingButTheWayToTheInnerOne) {
  const Sshd outer(shell_, "ca-eu.pub", shell_.read("me"),
                   lines_of_page("PermitOpen 127.0.0.1:2222"));
  write_client_config("Host outer\nPort " + outer.port() + "\n" + identity("first"));
  certify("first", "ca-eu", 1);
  // In the background where it succeeds, and then it has to be ended.
  const auto forward = [this](const std::string& what) {
    return shell_("ssh -F ssh_config -o ExitOnForwardFailure=yes -f -N -M -S control " + what +
                  " outer >forward.log 2>&1; done=$?\nssh -F ssh_config -S control -O exit outer "
                  "2>/dev/null\nexit $done")
        .exit;
  };
  EXPECT_EQ(forward(""), 0) << shell_.read("forward.log") << outer.log();
  EXPECT_NE(forward("-R 0:127.0.0.1:1"), 0);
  const std::string folder = shell_.folder().string();
  EXPECT_NE(forward("-R " + folder + "/theirs:127.0.0.1:1"), 0);
  EXPECT_NE(shell_("ssh -F ssh_config -W 127.0.0.1:" + outer.port() + " outer </dev/null").exit, 0);
  start_gateway();
  const std::string call = "curl -sS -X POST http://gateway/quorate/challenge --unix-socket ";
  EXPECT_EQ(shell_(call + "socket").exit, 0);
  const Ended asked = shell_("ssh -F ssh_config -f -N -M -S control -L " + folder +
                             "/here:" + folder + "/socket outer >forward.log 2>&1\n" + call +
                             "here; done=$?\nssh -F ssh_config -S control -O exit outer "
                             "2>/dev/null\nexit $done");
  EXPECT_NE(asked.exit, 0) << shown(asked);
}

// `AuthenticationMethods publickey,publickey` wants two keys. Whose certificates they have it does
// not compare: that is why the page warns.
TEST_F(StockSshd, AskedForTwoKeysCountsKeysAndNotRoots) {
  shell_("cat ca-eu.pub ca-us.pub >roots");
  const Sshd sshd(shell_, "roots", shell_.read("me"),
                  "AuthenticationMethods publickey,publickey\n");
  const std::string login = "ssh -F ssh_config host echo in";
  certify("first", "ca-eu", 1);
  certify("second", "ca-us", 1);
  write_client_config("Host host\nPort " + sshd.port() + "\n" + identity("first"));
  EXPECT_NE(shell_(login).exit, 0);
  write_client_config("Host host\nPort " + sshd.port() + "\n" + identity("first") +
                      identity("second"));
  EXPECT_EQ(shell_(login).out, "in\n") << sshd.log();
  certify("second", "ca-eu", 2);
  EXPECT_EQ(shell_(login).out, "in\n")
      << "sshd has learned to count roots: tell docs/use/gateway-by-hand.md";
}

}  // namespace
}  // namespace quorate::testing
