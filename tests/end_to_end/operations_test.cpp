// A service issues and revokes certificates through client/operations alone, without a terminal or
// flags. `quorate` only sets the quorum up. OpenSSH and OpenSSL judge the results.

#include <gmock/gmock.h>

#include <stdexcept>

#include "client/operations/certificates/ssh_certificate.h"
#include "client/operations/certificates/x509_certificate.h"
#include "client/operations/revocation/krl.h"
#include "client/operations/revocation/revoke.h"
#include "tests/end_to_end/dev_quorum.h"
#include "tests/support/policy_text.h"

namespace quorate::testing {
namespace {

using operations::CommandError;
using operations::CommandResult;
using ::testing::HasSubstr;

const std::string web_profiles = "\n" + profile("web-servers", "web", "x509", "requesters") +
                                 for_servers + profile("web-crl", "web", "crl", "keepers");

class Service final : public operations::Observer {
 public:
  void progress(std::string_view /*line*/) const override {}
  void note(std::string_view /*line*/) const override {}
  void warn(std::string_view /*line*/) const override {}
  void explain(const CommandError& error) const override { ADD_FAILURE() << error.what; }
  CommandResult<Done> confirm(const operations::Question& question) const override {
    asked += question.screen;
    if (agrees) return Done{};
    return operations::command_error({Code::approval_missing, "the service says no"});
  }

  bool agrees = true;
  mutable std::string asked;
};

template <typename T>
T succeeded(CommandResult<T> result) {
  if (!result) throw std::runtime_error(result.error().what);
  return *std::move(result);
}

class Operations : public DevQuorum {
 protected:
  static std::string path(const std::string& name) { return (shell().folder() / name).string(); }

  operations::Client open_client() const {
    operations::ClientOptions options;
    options.home = path("d/client");
    options.timeout_s = 60;
    return succeeded(operations::Client::open(options, service_));
  }

  // Writes NAME-cert.pub.
  static void certify_new_ssh_key(operations::Client& client, const std::string& name) {
    ASSERT_EQ(run("ssh-keygen -q -t ed25519 -N '' -f " + name).exit, 0);
    succeeded(operations::certify_ssh_key_files(client, {{"ssh-users"}, name, {"alice"}, "+8h"},
                                                {path(name + ".pub")}));
  }

  static operations::RevokeParams revoking(const std::string& file) {
    operations::RevokeParams params;
    params.what.targets = {path(file)};
    params.to = path("published");
    return params;
  }

  Service service_;
};

TEST_F(Operations, OpenSshRefusesACertificateThatWasIssuedAndRevoked) {
  operations::Client client = open_client();
  certify_new_ssh_key(client, "lost");
  certify_new_ssh_key(client, "kept");

  const auto revoked = succeeded(operations::revoke(client, revoking("lost-cert.pub")));
  EXPECT_TRUE(revoked.is_complete);
  ASSERT_EQ(revoked.outcome.entered.size(), 1U);
  EXPECT_THAT(service_.asked, HasSubstr(revoked.outcome.entered.front().value));
  const operations::KrlResult krl = succeeded(operations::make_krl(client, {}));
  succeeded(operations::install_krl(client.options(), {{krl.file}, path("revoked_keys")}));

  EXPECT_THAT(run("ssh-keygen -Q -f revoked_keys lost-cert.pub").out, HasSubstr("REVOKED"));
  EXPECT_EQ(run("ssh-keygen -Q -f revoked_keys kept-cert.pub").exit, 0);
}

TEST_F(Operations, OpenSslRefusesACertificateThatWasIssuedAndRevoked) {
  for (const std::string name : {"alpha", "bravo", "charlie"}) {
    set_policy({name}, shell().read(node(name) / "policy.toml") + web_profiles);
  }
  const Ended created =
      run("quorate root create web --purpose x509-ca --algorithm ed25519 --threshold 2 "
          "--members alpha,bravo,charlie --subject CN=Web --scope corp.example");
  ASSERT_EQ(created.exit, 0) << shown(created);
  operations::Client client = open_client();
  for (const std::string name : {"stolen", "safe"}) {
    x509::Applicant applicant;
    applicant.names = {name + ".corp.example"};
    succeeded(operations::issue_x509(client, {{"web"}, "+30d"}, applicant, path(name + ".pem")));
  }

  EXPECT_TRUE(succeeded(operations::revoke(client, revoking("stolen.pem"))).is_complete);

  const std::string verify =
      "openssl verify -crl_check -CAfile published/web.pem -CRLfile published/web.crl ";
  EXPECT_THAT(run(verify + "stolen.pem").complaints, HasSubstr("certificate revoked"));
  const Ended safe = run(verify + "safe.pem");
  EXPECT_EQ(safe.exit, 0) << shown(safe);
}

TEST_F(Operations, NoListIsSignedIfTheObserverSaysNo) {
  operations::Client client = open_client();
  certify_new_ssh_key(client, "doubtful");
  const auto number = [&] {
    return succeeded(operations::fetch_lists(client, "")).trust_store->lists()->number();
  };
  const std::uint64_t before = number();

  service_.agrees = false;
  const auto revoked = operations::revoke(client, revoking("doubtful-cert.pub"));

  ASSERT_FALSE(revoked.has_value());
  EXPECT_EQ(revoked.error().what, "the service says no");
  EXPECT_EQ(number(), before);
}

}  // namespace
}  // namespace quorate::testing
