// KRLs that the node builds from the list it holds, with ssh-keygen as the judge.

#include <sys/wait.h>

#include <cstdio>
#include <fstream>

#include <gmock/gmock.h>

#include "crypto/base/hex.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/ssh/ssh_key.h"
#include "tests/node/revocation/fixture.h"

namespace quorate::testing {
namespace {

using nlohmann::json;
using ::testing::HasSubstr;

using Krls = HoldingsTest;

std::string serial_of(std::uint8_t root, std::uint64_t serial) {
  return to_hex(root_id(root)) + ":" + std::to_string(serial);
}

ssh::PublicKey person_key(std::uint8_t n) { return ssh::PublicKey::of(root_key(n).public_key()); }

std::string certificate_line(std::uint8_t root, std::uint64_t serial) {
  const ssh::CertificateFields fields{ssh::CertificateType::user,
                                      person_key(9).blob(),
                                      "alice",
                                      {"alice"},
                                      start,
                                      start + 3600,
                                      {},
                                      {}};
  const Bytes unsigned_bytes =
      ssh::to_be_signed(fields, ssh::PublicKey::of(root_key(root).public_key()), ByteArray<32>{1},
                        serial)
          .value();
  return ssh::to_line(ssh::certificate(unsigned_bytes, ssh::ed25519_signature_blob(
                                                           root_key(root).sign(unsigned_bytes))),
                      "");
}

TEST_F(Krls, OneThatIsBuiltAheadIsTheSame) {
  const json revoked = list(2, {entry("serial", serial_of(ssh_root, 77), start)});
  ASSERT_TRUE(publish_list(revoked));
  const Statement asked = krl_statement(revoked);
  const Bytes built_at_once = trust_store_->krl(asked).value();
  const containers::BackgroundJob job = trust_store_->job_for_krl(asked).value();
  trust_store_->job_for_krl(asked).value()()();  // it only waits for the first
  EXPECT_TRUE(trust_store_->job_for_krl(asked));
  job()();
  EXPECT_FALSE(trust_store_->job_for_krl(asked));
  EXPECT_EQ(trust_store_->krl(asked).value(), built_at_once);
}

TEST_F(Krls, OneThatIsBuiltNeedsNoListFromTheDatabase) {
  const json revoked = list(2, {entry("serial", serial_of(ssh_root, 77), start)});
  ASSERT_TRUE(publish_list(revoked));
  const Statement asked = krl_statement(revoked);
  trust_store_->job_for_krl(asked).value()()();
  ASSERT_TRUE(database_->run("DELETE FROM holding_list"));
  EXPECT_TRUE(trust_store_->krl(asked));
}

TEST_F(Krls, RevokeForSshKeygen) {
  const json revoked =
      list(2, {entry("key", person_key(10).fingerprint(), start), entry("person", "bob", start),
               entry("request", to_hex(root_id(7)), start),
               entry("serial", serial_of(ssh_root, 77), start)});
  ASSERT_TRUE(publish_list(revoked));
  const Statement asked = krl_statement(revoked);
  ASSERT_TRUE(trust_store_->may_sign(asked));
  const Bytes krl = trust_store_->krl(asked).value();
  std::ofstream(folder_ / "krl", std::ios::binary) << text_of(krl);

  const auto exit_of = [&](const std::string& name, const std::string& line) {
    folder_.write(name, line);
    const std::string command = "ssh-keygen -Q -f '" + (folder_ / "krl").string() + "' '" +
                                (folder_ / name).string() + "' > /dev/null 2>&1";
    FILE* pipe = ::popen(command.c_str(), "r");
    EXPECT_NE(pipe, nullptr);
    const int status = ::pclose(pipe);
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
  };
  EXPECT_EQ(exit_of("revoked.pub", certificate_line(ssh_root, 77)), 1);
  EXPECT_EQ(exit_of("other-serial.pub", certificate_line(ssh_root, 78)), 0);
  EXPECT_EQ(exit_of("other-ca.pub", certificate_line(bundle_root, 77)), 0);
  EXPECT_EQ(exit_of("revoked-key.pub", person_key(10).line("")), 1);
  EXPECT_EQ(exit_of("other-key.pub", person_key(11).line("")), 0);
}

TEST_F(Krls, NeedTheListThatTheyName) {
  const json first = list(1, {entry("serial", serial_of(ssh_root, 77), start)});
  EXPECT_THAT(trust_store_->may_sign(krl_statement(first)), FailsWith(Code::field_not_allowed));
  ASSERT_TRUE(approve(list_statement(first)));
  EXPECT_THAT(trust_store_->may_sign(krl_statement(first)), FailsWith(Code::field_not_allowed))
      << "approved is not held";
  ASSERT_TRUE(publish_list(first));
  EXPECT_TRUE(trust_store_->may_sign(krl_statement(first)));
  EXPECT_THAT(trust_store_->may_sign(krl_statement(first, other_root)),
              FailsWith(Code::field_not_allowed))
      << "another root's list";
  EXPECT_THAT(trust_store_->may_sign(krl_statement(list(1))), FailsWith(Code::field_not_allowed))
      << "another document";
  ASSERT_TRUE(publish_list(list(2, {entry("serial", serial_of(ssh_root, 77), start)})));
  const Status overtaken = trust_store_->may_sign(krl_statement(first));
  ASSERT_THAT(overtaken, FailsWith(Code::field_not_allowed));
  EXPECT_THAT(overtaken.error().message, HasSubstr("newest list is 2"));
}

TEST_F(Krls, OfTwoListsOfOneNumberTheDocumentDecides) {
  const json first = list(1, {entry("serial", serial_of(ssh_root, 77), start)});
  const json second = list(1, {entry("serial", serial_of(ssh_root, 78), start)});
  ASSERT_TRUE(publish_list(first));
  ASSERT_TRUE(publish_list(second));
  EXPECT_NE(trust_store_->krl(krl_statement(first)).value(),
            trust_store_->krl(krl_statement(second)).value());
}

TEST_F(Krls, AreNotMadeOfAListThatLacksAnEntryInForce) {
  const json serial = entry("serial", serial_of(ssh_root, 77), now_ + day);
  ASSERT_TRUE(publish_list(list(1, {serial})));
  ASSERT_TRUE(publish_list(list(2)));
  EXPECT_THAT(trust_store_->may_sign(krl_statement(list(2))), FailsWith(Code::field_not_allowed));
  ASSERT_TRUE(publish_list(list(3, {serial})));
  EXPECT_THAT(trust_store_->may_sign(krl_statement(list(3, {serial}))), IsOk());
}

TEST_F(Krls, AreTheSameWhetherOrNotTheNodeKnowsAnEd25519Root) {
  const json revoked = list(1, {entry("serial", serial_of(other_root, 77), start)});
  ASSERT_TRUE(publish_list(revoked));
  const Bytes without_bundle = trust_store_->krl(krl_statement(revoked)).value();
  ASSERT_TRUE(publish_bundle(first_bundle()));
  EXPECT_EQ(trust_store_->krl(krl_statement(revoked)).value(), without_bundle);
}

}  // namespace
}  // namespace quorate::testing
