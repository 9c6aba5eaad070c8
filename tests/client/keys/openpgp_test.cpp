#include "crypto/ed25519/signing_key.h"
#include "tests/client/keys/workshop.h"

namespace quorate::keys {
namespace {

class OpenPgpKeys : public Workshop {
 protected:
  void SetUp() override { folder.write("gpg-agent.conf", "s2k-count 65536\ndisable-scdaemon\n"); }
  void TearDown() override { sh("gpgconf --homedir \"$PWD\" --kill gpg-agent"); }

  std::string gpg(const std::string& words) const {
    return sh("gpg --homedir \"$PWD\" --batch --pinentry-mode loopback --passphrase '" + lock +
              "' " + words);
  }
  // Both return the fingerprint.
  std::string generate(const std::string& what) const { return made("--quick-gen-key a " + what); }
  std::string add(const std::string& primary, const std::string& what) const {
    return made("--quick-add-key " + primary + " " + what);
  }
  std::string public_key_of(const std::string& fingerprint) const {
    return to_hex(bytes_of(
        gpg("--export-ssh-key " + fingerprint + "! | cut -d' ' -f2 | base64 -d | tail -c 32")));
  }
  // The export, with this in place of all that follows the public part of its first packet.
  static std::string with_secret(const std::string& exported, const std::string& secret) {
    constexpr std::size_t public_size = 51;
    return exported.substr(0, 1) + static_cast<char>(public_size + secret.size()) +
           exported.substr(2, public_size) + secret + exported.substr(2U + bytes_of(exported)[1]);
  }

  std::string lock;

 private:
  std::string made(const std::string& words) const {
    return gpg("--status-fd 1 " + words + " | awk '/KEY_CREATED/ { printf $4 }'");
  }
};

TEST_F(OpenPgpKeys, TheOnlyKeyThatSignsIsTakenAndOthersAreToldOf) {
  lock = "pw";
  const std::string primary = generate("ed25519 sign");
  EXPECT_FALSE(key_in(gpg("--export-secret-keys")).value().holds_other_keys);
  add(primary, "cv25519 encr");
  for (const std::string form : {"", "--armor"}) {
    const Result<Key> key = key_in(gpg(form + " --export-secret-keys"));
    ASSERT_EQ(said(key), public_key_of(primary));
    EXPECT_EQ(key->name, primary);
    EXPECT_TRUE(key->holds_other_keys);
    EXPECT_THAT(outcome(gpg(form + " --export")), HasSubstr("is a public key"));
  }
}

TEST_F(OpenPgpKeys, OfSeveralThatSignOneMustBeChosen) {
  const std::string primary = generate("ed25519 sign");
  const std::string subkey = add(primary, "ed25519 sign");
  const std::string both = gpg("--export-secret-keys");
  const auto lists = AllOf(HasSubstr("--subkey"), HasSubstr(primary), HasSubstr(subkey));
  EXPECT_THAT(outcome(both), lists);
  EXPECT_THAT(outcome(both, subkey.substr(32)), lists);
  EXPECT_EQ(outcome(both, primary), public_key_of(primary));
  EXPECT_EQ(outcome(both, "0x" + subkey.substr(24) + "!"), public_key_of(subkey));
  EXPECT_EQ(outcome(both, sh("printf " + subkey + " | tr A-F a-f | sed 's/..../& /g'")),
            public_key_of(subkey));

  const std::string without_primary = gpg("--export-secret-subkeys");
  EXPECT_EQ(outcome(without_primary), public_key_of(subkey));
  EXPECT_FALSE(key_in(without_primary).value().holds_other_keys);
  EXPECT_THAT(outcome(without_primary, primary), HasSubstr("only a stub"));
}

TEST_F(OpenPgpKeys, ASigningSubkeyOfAnRsaKeyIsTaken) {
  const std::string primary = generate("rsa1024 cert");
  EXPECT_THAT(outcome(gpg("--export-secret-keys")), HasSubstr("no key in it can sign"));
  const std::string subkey = add(primary, "ed25519 sign");
  EXPECT_EQ(outcome(gpg("--export-secret-keys")), public_key_of(subkey));
  EXPECT_THAT(outcome(gpg("--export-secret-keys"), primary), HasSubstr("is RSA"));
}

TEST_F(OpenPgpKeys, AnRsaKeyIsReadWithItsModulusAndFingerprint) {
  lock = "pw";
  const std::string primary = generate("rsa2048 sign");
  const std::string small = add(primary, "rsa1024 sign");
  const std::string other = add(primary, "ed25519 sign");
  const auto file = folder.write("given", gpg("--armor --export-secret-keys"));
  const auto key = read_openpgp_rsa({file, passphrase, primary}).value();
  ASSERT_TRUE(key);
  EXPECT_EQ(to_hex(key->secret.modulus()),
            to_hex(bytes_of(gpg("--export-ssh-key " + primary +
                                "! | cut -d' ' -f2 | base64 -d | tail -c 256"))));
  EXPECT_EQ(key->name, primary);
  EXPECT_TRUE(key->holds_other_keys);
  EXPECT_EQ(code_of(read_openpgp_rsa({file, passphrase, small})), Code::key_not_allowed);
  const auto wrong = folder.write("wrong", "other\n");
  EXPECT_EQ(code_of(read_openpgp_rsa({file, wrong, primary})), Code::usage);
  EXPECT_FALSE(read_openpgp_rsa({file, wrong, other}).value());
}

TEST_F(OpenPgpKeys, ARevokedKeyIsTakenOnlyByName) {
  const std::string primary = generate("ed25519 sign");
  sh("sed 's/^:-/-/' openpgp-revocs.d/*.rev >revocation");
  gpg("--import revocation");
  EXPECT_THAT(outcome(gpg("--export-secret-keys")), HasSubstr("is revoked"));
  EXPECT_EQ(key_in(gpg("--export-secret-keys"), primary).value().name, primary);
}

TEST_F(OpenPgpKeys, TheStubOfACardIsNamed) {
  generate("ed25519 sign");
  const std::string stub = with_secret(
      gpg("--export-secret-keys"), std::string("\xff\0\x65\0GNU\2\x10", 9) + "0123456789abcdef");
  folder.write("stub", stub);
  ASSERT_THAT(gpg("--list-packets stub"), HasSubstr("divert-to-card"));
  EXPECT_THAT(outcome(stub), HasSubstr("stub of a key on a card"));
}

// One key in 256 has such a seed: too few to wait for gpg to make one.
TEST_F(OpenPgpKeys, LeadingZerosOfASeedArePutBackAndThePublicKeyIsCompared) {
  generate("ed25519 sign");
  // No protection, the number 1, its checksum.
  std::string file = with_secret(gpg("--export-secret-keys"), std::string("\0\0\1\1\0\2", 6));
  EXPECT_THAT(outcome(file), HasSubstr("does not match the public key"));
  const ed25519::Point wanted = testing::signing_key(std::string(63, '0') + "1").public_key();
  file.replace(21, 32, text_of(wanted.bytes()));
  EXPECT_EQ(outcome(file), testing::hex_of(wanted));
}

TEST_F(OpenPgpKeys, AKeyOfAnotherFormatBehindAnExportIsNotOverlooked) {
  generate("ed25519 sign");
  EXPECT_EQ(code_of(key_in(gpg("--export-secret-keys") + known_file("nix"))), Code::malformed);
}

TEST_F(OpenPgpKeys, OfAnExportThatWasCutOffOnlyOurMessageIsSeen) {
  generate("ed25519 sign");
  const std::string cut = gpg("--export-secret-keys").substr(0, 60);
  ::testing::internal::CaptureStderr();
  EXPECT_THAT(outcome(cut), HasSubstr("damaged"));
  EXPECT_EQ(::testing::internal::GetCapturedStderr(), "");
}

}  // namespace
}  // namespace quorate::keys
