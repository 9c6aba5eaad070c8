// What a profile allows in certificates beyond OpenSSH's own permissions: options of others, single
// addresses, patterns for hosts.

#include <gmock/gmock.h>

#include "tests/node/policy/example.h"

namespace quorate::policy {
namespace {

Decision judged_for_alice(const Policy& policy, const statement::SshCertificate& body) {
  return judge(policy, certificate_statement(body), requested_by_alice());
}

TEST(SshRules, OptionsOfOthersWithTheValueThatTheProfileSays) {
  const Policy policy = load(replaced(
      with("\"permit-pty\", ",
           "\"login@github.com={person}\", \"team@example.com=*\", \"no-touch-required\", "),
      "force_command =", "critical_options = [\"only@example.com=a\"]\nforce_command ="));
  statement::SshCertificate body = certificate();
  body.extensions = {"login@github.com=alice", "no-touch-required", "team@example.com=b, c"};
  body.critical = {{"only@example.com", "a"}};
  EXPECT_EQ(reason(judged_for_alice(policy, body)), "");
  for (const std::string extension : {"login@github.com=bob", "login@github.com",
                                      "team@example.com", "login@example.com=alice"}) {
    body.extensions = {extension};
    EXPECT_EQ(code(judged_for_alice(policy, body)), Code::option_not_allowed) << extension;
  }
  body.extensions = {};
  for (const ssh::Option& option : std::vector<ssh::Option>{
           {"only@example.com", "b"}, {"only@example.com", ""}, {"other@example.com", "a"}}) {
    body.critical = {option};
    EXPECT_EQ(code(judged_for_alice(policy, body)), Code::option_not_allowed) << option.name;
  }
  EXPECT_EQ(code(judged_for_alice(load(example()), body)), Code::option_not_allowed);
}

TEST(SshRules, ASourceMayBeASingleAddress) {
  const Policy policy = load(with("\"10.0.0.0/8\"", "\"10.1.2.3\", \"::1\""));
  statement::SshCertificate body = certificate();
  body.critical = {{"source-address", "10.1.2.3/32,::1/128"}};
  EXPECT_EQ(reason(judged_for_alice(policy, body)), "");
  body.critical = {{"source-address", "10.1.2.4/32"}};
  EXPECT_EQ(code(judged_for_alice(policy, body)), Code::option_not_allowed);
  const Policy same = load(with("\"10.0.0.0/8\"", "\"10.1.2.3/32\", \"::1/128\""));
  EXPECT_EQ(same.contents().profiles[0].hash, policy.contents().profiles[0].hash);
}

// A profile for hosts, made of the one for users.
std::string for_hosts(const std::string& principals) {
  std::string text = replaced(with("statement = \"ssh-user\"", "statement = \"ssh-host\""),
                              "\"{person}\", \"deploy\"", principals);
  const std::size_t begin = text.find("extensions =");
  return text.erase(begin, text.find("[profile.limits]") - begin);
}

TEST(SshRules, APatternForHostsAllowsItselfAndWhatItCovers) {
  const Policy policy = load(for_hosts("\"*.example.com\", \"gate.example.org\""));
  statement::SshCertificate body = certificate();
  body.type = ssh::CertificateType::host;
  statement::Statement asked = certificate_statement(body);
  asked.kind = statement::Kind::ssh_host;
  const auto judged = [&](const std::string& principal) {
    std::get<statement::SshCertificate>(asked.body).principals = {principal};
    return code(judge(policy, asked, requested_by_alice()));
  };
  for (const char* good : {"*.example.com", "db1.example.com", "a.b.example.com",
                           "*.eu.example.com", "gate.example.org"}) {
    EXPECT_EQ(judged(good), std::nullopt) << good;
  }
  for (const char* bad : {"example.com", ".example.com", "*.com", "db1example.com",
                          "db1.example.com.evil.org", "*.example.org", "a.gate.example.org"}) {
    EXPECT_EQ(judged(bad), Code::principal_not_allowed) << bad;
  }
  for (const char* wrong : {"\"*\"", "\"*.\"", "\"db*.example.com\"", "\"*.*.com\""}) {
    EXPECT_FALSE(Policy::load(for_hosts(wrong), "policy.toml").has_value()) << wrong;
  }
  EXPECT_FALSE(Policy::load(with("\"deploy\"", "\"*.example.com\""), "policy.toml").has_value());
}

}  // namespace
}  // namespace quorate::policy
