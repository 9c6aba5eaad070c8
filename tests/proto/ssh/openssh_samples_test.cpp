// The keys, certificates and signatures of OpenSSH's own unit tests.

#include "proto/ssh/armour.h"
#include "proto/ssh/ssh_certificate.h"
#include "proto/ssh/ssh_key.h"
#include "proto/ssh/sshsig.h"
#include "tests/proto/ssh/fixture.h"
#include "tests/support/foreign_vectors.h"

namespace quorate::ssh {
namespace {

class OpensshSamples : public testing::ForeignVectorTest {};

TEST_F(OpensshSamples, KeysHaveThePublishedFingerprints) {
  for (const std::string name : {"ecdsa_1", "ecdsa_sk1", "ed25519_1", "ed25519_sk1"}) {
    const auto key = PublicKey::parse_line(foreign_text("openssh/sshkey/" + name + ".pub"));
    ASSERT_TRUE(key.has_value()) << name << ": " << key.error().message;
    EXPECT_EQ(key->fingerprint() + "\n", foreign_text("openssh/sshkey/" + name + ".fp")) << name;
  }
}

TEST_F(OpensshSamples, CertificatesThatKeepOurRulesAreRead) {
  for (const std::string name :
       {"all_permit", "force_command", "host", "no_agentfwd", "no_permit", "no_portfwd", "no_pty",
        "no_user_rc", "no_x11fwd", "only_pty", "sourceaddr"}) {
    const std::string line = foreign_text("openssh/authopt/" + name + ".cert");
    const auto parsed = ParsedCertificate::parse_line(line);
    ASSERT_TRUE(parsed.has_value()) << name << ": " << parsed.error().message;
    EXPECT_TRUE(parsed->signature_valid) << name;
    EXPECT_EQ(parsed->fields.key_id, "user") << name;
    EXPECT_EQ(parsed->serial, 1u) << name;
    const auto tbs = to_be_signed(parsed->fields, parsed->ca, parsed->nonce, parsed->serial);
    EXPECT_EQ(to_line(certificate(tbs.value(), parsed->signature), "user key") + "\n", line);
  }
  for (const std::string name : {"ecdsa_sk1", "ed25519_sk1"}) {
    const auto parsed =
        ParsedCertificate::parse_line(foreign_text("openssh/sshkey/" + name + "-cert.pub"));
    ASSERT_TRUE(parsed.has_value()) << name << ": " << parsed.error().message;
    EXPECT_TRUE(parsed->signature_valid) << name;
    EXPECT_EQ(parsed->fields.principals, (std::vector<std::string>{"host1", "host2"})) << name;
  }
}

TEST_F(OpensshSamples, CertificatesThatBreakOurRulesAreRefused) {
  const std::pair<std::string, Code> samples[] = {
      {"authopt/bad_sourceaddr.cert", Code::malformed},
      {"authopt/unknown_critical.cert", Code::option_not_allowed},
      {"sshkey/ecdsa_1-cert.pub", Code::subject_is_ca_key},
      {"sshkey/ed25519_1-cert.pub", Code::subject_is_ca_key},
      {"sshkey/rsa_1-cert.pub", Code::key_not_allowed},         // 1024 bits
      {"sshkey/rsa_1_sha512-cert.pub", Code::key_not_allowed},  // the same
      {"sshkey/rsa_1_sha1-cert.pub", Code::signature_invalid},
      {"sshkey/ed25519_1.pub", Code::key_not_allowed},  // a key
  };
  for (const auto& [name, code] : samples) {
    EXPECT_EQ(code_of(ParsedCertificate::parse_line(foreign_text("openssh/" + name))), code)
        << name;
  }
}

TEST_F(OpensshSamples, SignaturesAreReadAndVerify) {
  const std::string text = foreign_text("openssh/sshsig/signed-data");
  const std::string name_space = foreign_text("openssh/sshsig/namespace");
  for (const std::string name : {"ed25519", "ecdsa", "rsa", "ed25519_sk", "ecdsa_sk"}) {
    const std::string armour = foreign_text("openssh/sshsig/" + name + ".sig");
    const auto sshsig = Sshsig::parse_armour(armour);
    ASSERT_TRUE(sshsig.has_value()) << name << ": " << sshsig.error().message;
    EXPECT_EQ(sshsig->armour(), armour) << name;
    EXPECT_EQ(sshsig->key, PublicKey::parse_line(foreign_text("openssh/sshsig/" + name + ".pub")));
    const auto verification = verify(*sshsig, name_space, bytes_of(text));
    ASSERT_TRUE(verification.has_value()) << name << ": " << verification.error().message;
    if (is_fido(sshsig->key.kind())) {
      EXPECT_EQ(verification->fido, (Fido{0x01, 0x12345678}));
    }
    EXPECT_THAT(verify(*sshsig, name_space, bytes_of(text + ".")),
                FailsWith(Code::signature_invalid));
  }
}

TEST_F(OpensshSamples, TheBrowserFormOfFidoIsRefused) {
  const auto sshsig = Sshsig::parse_armour(foreign_text("openssh/sshsig/ecdsa_sk_webauthn.sig"));
  ASSERT_TRUE(sshsig.has_value()) << sshsig.error().message;
  EXPECT_THAT(verify(*sshsig, "unittest", bytes_of(foreign_text("openssh/sshsig/signed-data"))),
              FailsWith(Code::signature_invalid));
}

}  // namespace
}  // namespace quorate::ssh
