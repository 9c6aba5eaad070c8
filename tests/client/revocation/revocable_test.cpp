// What people type to revoke somebody: read rightly, or never taken for a name.

#include "client/revocation/revocable.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "crypto/base/hex.h"
#include "proto/ssh/armour.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/ssh/ssh_key.h"
#include "tests/support/signed_trust.h"

namespace quorate::revocation {
namespace {

using statement::RevocationType;
using ::testing::HasSubstr;
using Form = Reading::Form;

const std::string id = std::string(62, 'a') + "01";
const std::string fingerprint = "SHA256:" + std::string(42, 'x') + "A";

RootIds roots() { return {{"ssh-users", from_hex_exactly<32>(id).value()}}; }

struct Case {
  std::string text;
  RevocationType type;
  std::string value;
};

void expect_read(const std::vector<Case>& cases, Form form) {
  for (const Case& one : cases) {
    const auto read = read_revocable(one.text, roots());
    ASSERT_TRUE(read.has_value()) << one.text << ": " << read.error().message;
    EXPECT_EQ(read->what.type, one.type) << one.text;
    EXPECT_EQ(read->what.value, one.value) << one.text;
    EXPECT_EQ(read->form, form) << one.text << ": " << read->doubt;
  }
}

TEST(Revocable, IsWhatNothingElseLooksLike) {
  expect_read(
      {
          {fingerprint, RevocationType::key, fingerprint},
          {"key:" + fingerprint, RevocationType::key, fingerprint},
          {" " + fingerprint + "\n", RevocationType::key, fingerprint},
          {"sha256:" + fingerprint.substr(7) + "=", RevocationType::key, fingerprint},
          {"256 " + fingerprint + " bob@old (ED25519)", RevocationType::key, fingerprint},
          {id, RevocationType::request, id},
          {std::string(62, 'A') + "01", RevocationType::request, id},
          {"ssh-users:17", RevocationType::serial, id + ":17"},
          {"ssh-users:0xf266", RevocationType::serial, id + ":62054"},
          {id + ":17", RevocationType::serial, id + ":17"},
          {"serial:ssh-users:17", RevocationType::serial, id + ":17"},
          {"person:" + id, RevocationType::person, id},
          {"person:ssh-users:17", RevocationType::person, "ssh-users:17"},
          {"person:./bob", RevocationType::person, "./bob"},
          {"person:bob.pub", RevocationType::person, "bob.pub"},
      },
      Form::certain);
}

TEST(Revocable, AKeyThatWasPastedIsThatKey) {
  const ssh::PublicKey key = ssh::PublicKey::of(testing::numbered_key(7).public_key());
  expect_read(
      {{key.line("bob@old"), RevocationType::key, key.fingerprint()},
       {key.line("bob, not " + fingerprint) + "\n", RevocationType::key, key.fingerprint()}},
      Form::certain);
}

TEST(Revocable, ACertificateCountsByItsSignature) {
  const ed25519::SigningKey root = testing::numbered_key(1);
  const RootIds known = {{"ssh-users", root.public_key().bytes()}};
  const ssh::CertificateFields fields{
      ssh::CertificateType::user,
      ssh::PublicKey::of(testing::numbered_key(7).public_key()).blob(),
      "alice",
      {"alice"},
      1'800'000'000,
      1'800'003'600,
      {},
      {}};
  const Bytes to_be_signed =
      ssh::to_be_signed(fields, ssh::PublicKey::of(root.public_key()), {}, 17).value();
  auto signature = root.sign(to_be_signed);
  const auto read = [&] {
    const Bytes blob = ssh::certificate(to_be_signed, ssh::ed25519_signature_blob(signature));
    return read_revocable(ssh::to_line(blob, "alice"), known);
  };
  EXPECT_EQ(read()->what.value, serial_value(root.public_key().bytes(), 17));
  signature[0] ^= 1;
  ASSERT_FALSE(read().has_value());
  EXPECT_EQ(read().error().code, Code::usage);
  EXPECT_THAT(read().error().message, HasSubstr("signature is wrong"));
}

TEST(Revocable, ANameIsAGuess) {
  expect_read(
      {
          {"alice", RevocationType::person, "alice"},
          {"alice@example.com", RevocationType::person, "alice@example.com"},
          {"corp:00u1x7", RevocationType::person, "corp:00u1x7"},
          {"google:115423987650011223344", RevocationType::person, "google:115423987650011223344"},
          {"ci:repo:org/app:ref:refs/heads/main", RevocationType::person,
           "ci:repo:org/app:ref:refs/heads/main"},
      },
      Form::name);
}

TEST(Revocable, WhatRatherLooksLikeSomethingElseSaysWhat) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"./bob", "a file name"},
      {"~/.ssh/id_ed25519", "a file name"},
      {"bob-cert.pbu", "an existing file"},
      {"Alice", "not a valid person's name"},
      {"alice smith", "blanks"},
      {"ssh-user:17466924387116556552", "ssh-users"},
      {"corp:17", "ROOT:SERIAL"},
      {"ssh-users:f266ab", "begins with 0x"},
      {"958a6b58f2d11224", "request"},
  };
  for (const auto& [text, doubt] : cases) {
    const auto read = read_revocable(text, roots());
    ASSERT_TRUE(read.has_value()) << text;
    EXPECT_EQ(read->form, Form::doubtful) << text;
    EXPECT_THAT(read->doubt, HasSubstr(doubt)) << text;
  }
}

TEST(Revocable, WhatCanBeNobodyIsRefused) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"", "is empty"},
      {" \t", "is empty"},
      {"17", "ROOT:SERIAL"},
      {"al\nice", "printable"},
      {"SHA256:AAAA", "fingerprint"},
      {"sha256:" + std::string(42, 'a') + "c", "capital"},
      {fingerprint + " " + fingerprint, "once for each"},
      {"MD5:16:27:ac:a5:76:28:2d:36:63:1b:56:4d:eb:df:a6:48", "-E sha256"},
      {"16:27:ac:a5:76:28:2d:36:63:1b:56:4d:eb:df:a6:48", "-E sha256"},
      {"key:alice", "fingerprint"},
      {"request:17", "64 hex digits"},
      {"serial:17", "ROOT:SERIAL"},
      {"serial:nobody:17", "ssh-users"},
      {std::string(64, 'b') + ":17", "ssh-users"},
      {"ssh-users:0", "serial"},
      {"serial:" + fingerprint, "is a key"},
  };
  for (const auto& [text, said] : cases) {
    const auto read = read_revocable(text, roots());
    ASSERT_FALSE(read.has_value()) << text;
    EXPECT_EQ(read.error().code, Code::usage) << text;
    EXPECT_THAT(read.error().message, HasSubstr(said)) << text;
  }
}

}  // namespace
}  // namespace quorate::revocation
