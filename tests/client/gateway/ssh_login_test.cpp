// A certificate of a threshold root opens nothing by itself.

#include <gmock/gmock.h>

#include "platform/sql/sqlite.h"
#include "proto/ssh/ssh_certificate.h"
#include "tests/client/gateway/site.h"

namespace quorate::gateway {
namespace {

class SshLogins : public Site {
 protected:
  void SetUp() override {
    toml_ += "[ssh]\nroots = [\"" + keys().person("asia").line("ssh-users") +
             "\"]\nresource = \"ssh/bastion\"\naction = \"login\"\n";
    person_.statement["cnf"] = {{"ssh", keys().fingerprint("alice")}};
    person_.statement["res"] = "ssh/bastion/alice";
    person_.statement["act"] = "login";
    Site::SetUp();
  }
  static const testing::Roots& keys() { return testing::Roots::instance(); }

  static std::string certificate_by(const std::string& ca, const std::string& holder,
                                    std::uint64_t serial) {
    const auto public_key = [](const std::string& name) {
      return ssh::PublicKey::of(keys().key(name).public_key());
    };
    const ssh::CertificateFields fields{ssh::CertificateType::user,
                                        public_key(holder).blob(),
                                        "alice",
                                        {"alice"},
                                        now - 60,
                                        now + 3600,
                                        {},
                                        {"permit-pty"}};
    const auto signed_bytes = ssh::to_be_signed(fields, public_key(ca), {1}, serial);
    EXPECT_TRUE(signed_bytes) << signed_bytes.error().message;
    const ed25519::Signature signature = keys().key(ca).sign(*signed_bytes);
    return ssh::to_line(ssh::certificate(*signed_bytes, ssh::ed25519_signature_blob(signature)),
                        "");
  }
  std::string log_in(const std::string& line, const std::string& user = "alice") {
    const http::Answer answer = call(post("/v1/ssh/principals", user + "\n" + line + "\n"));
    return answer.status == 200 ? answer.body : reason(answer);
  }
  std::string deposit(const std::string& line) {
    return reason(call(post("/quorate/certificate", line + "\n" + envelope())));
  }
};

TEST_F(SshLogins, CountWithAnAttestationForTheirKey) {
  const std::string line = certificate_by("asia", "alice", 17);
  EXPECT_EQ(log_in(line), "rule_unmet");
  EXPECT_EQ(deposit(line), "allowed") << last_.record->decision.why;
  EXPECT_EQ(log_in(line), "alice\n") << last_.record->decision.why;
  EXPECT_EQ(log_in(line), "alice\n");  // sshd asks more than once
  open();
  EXPECT_EQ(log_in(line), "alice\n");
  EXPECT_EQ(log_in(certificate_by("asia", "alice", 18)), "alice\n");
  EXPECT_EQ(log_in(certificate_by("asia", "eve", 17)), "rule_unmet");
}

TEST_F(SshLogins, NeedAnAttestationForTheSameKeyAndTheRule) {
  EXPECT_EQ(deposit(certificate_by("asia", "eve", 17)), "possession");
  person_.signers = {"eu"};
  EXPECT_EQ(deposit(certificate_by("asia", "alice", 17)), "rule_unmet");
  EXPECT_EQ(log_in(certificate_by("asia", "alice", 17)), "rule_unmet");
}

// The quorum that issues certificates could write any account into one.
TEST_F(SshLogins, OpenOnlyTheAccountThatAllRootsVouchFor) {
  const std::string line = certificate_by("asia", "alice", 17);
  ASSERT_EQ(deposit(line), "allowed");
  EXPECT_EQ(log_in(line, "root"), "resource");
  EXPECT_EQ(log_in(line, "alice"), "alice\n");
  person_.statement["res"] = "ssh/bastion";
  ASSERT_EQ(deposit(line), "allowed");
  EXPECT_EQ(log_in(line, "root"), "resource");
  EXPECT_EQ(log_in(line, "alice"), "alice\n") << "a deposit for something else takes nothing away";
}

TEST_F(SshLogins, TakeNoStatementOfMoreThanAnHour) {
  last_all_day();
  EXPECT_EQ(deposit(certificate_by("asia", "alice", 17)), "life");
}

TEST_F(SshLogins, GoOnWithWhatAnEarlierReleaseHasStored) {
  validator_.reset();
  memory_.reset();
  {
    const auto database = sql::Sqlite::open(folder_ / "gateway.db", sql::real_files()).value();
    ASSERT_TRUE(database->begin() && database->run("DROP TABLE deposit") &&
                database->run("DROP TABLE browser") &&
                database->run("INSERT INTO certificate VALUES (?1, 17, ?2, ?3)",
                              keys().fingerprint("asia"), envelope(), now + 60) &&
                database->commit());
  }
  open();
  EXPECT_EQ(log_in(certificate_by("asia", "alice", 17)), "alice\n");
}

TEST_F(SshLogins, EndWithTheRuleThatLetThemIn) {
  const std::string line = certificate_by("asia", "alice", 17);
  ASSERT_EQ(deposit(line), "allowed");
  person_.require = "[require]\nrule = \"3 of (alpha, carol, corp-idp, eu, hsm, old-ca, us)\"\n";
  learn();
  EXPECT_EQ(log_in(line), "rule_unmet");
}

TEST_F(SshLogins, AreRefusedWithCertificatesOfOthers) {
  EXPECT_EQ(deposit(certificate_by("eve", "alice", 17)), "malformed");
  std::string line = certificate_by("asia", "alice", 17);
  ASSERT_EQ(deposit(line), "allowed");
  EXPECT_EQ(log_in(certificate_by("eve", "alice", 17)), "malformed");
  EXPECT_EQ(log_in("no certificate"), "malformed");
  EXPECT_EQ(log_in(line, "two words"), "malformed");
  EXPECT_EQ(log_in(line, ""), "malformed");
}

}  // namespace
}  // namespace quorate::gateway
