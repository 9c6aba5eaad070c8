// What `sshd -T` says, and who gets in without the gateway by that. sshd itself is asked in
// tests/deploy/sshd_test.py.

#include "client/gateway/server/sshd.h"

#include <gtest/gtest.h>

namespace quorate::gateway {
namespace {

SshdFindings found_with_user(const std::string& user) {
  const std::string settings =
      "pubkeyauthentication yes\nauthenticationmethods publickey\nauthorizedkeysfile none\n"
      "trustedusercakeys /etc/ssh/ca.pub\nauthorizedprincipalscommand /usr/bin/quorate-gateway "
      "sshd-principals /run/quorate-gateway/socket %u %t %k\n"
      "authorizedprincipalscommanduser " +
      user + "\n";
  return open_doors({settings, "", SshdReport::About::one_connection}, {}).value();
}

TEST(Doors, TheCommandsUserHasNoOtherRole) {
  for (const char* user : {"quorate-sshd", "root"}) {
    EXPECT_TRUE(found_with_user(user).doors.empty()) << user;
  }
  for (const char* user : {"nobody", "www-data", "alice"}) {
    const SshdFindings found = found_with_user(user);
    ASSERT_EQ(found.doors.size(), 1U) << user;
    EXPECT_NE(found.doors[0].what.find(user), std::string::npos) << found.doors[0].what;
    EXPECT_EQ(found.doors[0].close,
              std::vector<std::string>{"AuthorizedPrincipalsCommandUser quorate-sshd"});
  }
}

}  // namespace
}  // namespace quorate::gateway
