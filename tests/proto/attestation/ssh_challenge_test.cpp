#include "proto/attestation/key_binding.h"

#include <gtest/gtest.h>

#include "tests/support/person.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::attestation {
namespace {

using testing::Person;

const Person& alice() {
  static const Person person = [] {
    testing::SeededEntropy entropy(4);
    return Person{ed25519::SigningKey::draw(entropy)};
  }();
  return person;
}

const SshChallenge challenge{"gw.example", "7f3a9c"};

TEST(SshChallenge, ProvesTheKeyThatSignedIt) {
  const Bytes blob = alice().sshsig("quorate-possession", bytes_of("gw.example\n7f3a9c\n"));
  const auto key = verify_ssh(blob, challenge);
  ASSERT_TRUE(key.has_value()) << key.error().message;
  EXPECT_EQ(key->kind, statement::AccessPayload::Confirmation::ssh);
  EXPECT_EQ(key->thumbprint, ssh::PublicKey::of(alice().key.public_key()).fingerprint());
  const std::string armour = ssh::Sshsig::parse_blob(blob)->armour();
  EXPECT_EQ(verify_ssh(bytes_of(armour), challenge).value(), *key);
}

TEST(SshChallenge, IsNotAnsweredByASignatureForAnythingElse) {
  const auto code = [](std::string_view name_space, std::string_view message) {
    const auto key = verify_ssh(alice().sshsig(name_space, bytes_of(message)), challenge);
    return key ? Code::internal : key.error().code;
  };
  EXPECT_EQ(code("file", "gw.example\n7f3a9c\n"), Code::namespace_wrong);
  EXPECT_EQ(code("quorate-attest", "gw.example\n7f3a9c\n"), Code::namespace_wrong);
  EXPECT_EQ(code("quorate-possession", "gw.example\n7f3a9d\n"), Code::signature_invalid);
  // A gateway that handed our challenge on got it signed under its own name.
  EXPECT_EQ(code("quorate-possession", "evil.example\n7f3a9c\n"), Code::signature_invalid);
  EXPECT_EQ(verify_ssh({}, challenge).error().code, Code::evidence_malformed);
}

}  // namespace
}  // namespace quorate::attestation
