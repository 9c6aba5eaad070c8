// People whose key is in a FIDO authenticator: what it says of their presence counts.

#include <gtest/gtest.h>
#include <sodium.h>

#include "proto/ssh/ssh_buffer.h"
#include "proto/ssh/sshsig.h"
#include "proto/statement/access_payload.h"
#include "tests/support/gateway_fixture.h"

namespace quorate::attestation {
namespace {

using testing::GatewayFixture;
using testing::Roots;

constexpr std::string_view fido_type = "sk-ssh-ed25519@openssh.com";
constexpr std::string_view application = "ssh:";

ssh::PublicKey authenticator() {
  const auto point = Roots::instance().key("carol").public_key().bytes();
  return ssh::PublicKey::parse(
             ssh::Writer().text(fido_type).string(point).text(application).bytes())
      .value();
}

ByteArray<32> sha256(ByteView bytes) {
  ByteArray<32> hash;
  crypto_hash_sha256(hash.data(), bytes.data(), bytes.size());
  return hash;
}

// What ssh-keygen -Y sign makes with such a key (OpenSSH's PROTOCOL.u2f).
Bytes sshsig(std::uint8_t flags, ByteView message) {
  ByteArray<64> digest;
  crypto_hash_sha512(digest.data(), message.data(), message.size());
  const Bytes challenge = ssh::signed_data("quorate-attest", digest);
  const Bytes signed_bytes = ssh::Writer()
                                 .raw(sha256(bytes_of(application)))
                                 .u8(flags)
                                 .u32(7)
                                 .raw(sha256(challenge))
                                 .bytes();
  const auto signature = Roots::instance().key("carol").sign(signed_bytes);
  const Bytes blob = ssh::Writer().text(fido_type).string(signature).u8(flags).u32(7).bytes();
  return ssh::Sshsig{authenticator(), "quorate-attest", ssh::MessageHash::sha512, blob}.blob();
}

Decision decide(std::uint8_t flags, const std::string& presence) {
  GatewayFixture fixture;
  fixture.roots = GatewayFixture::root("carol", "ssh", authenticator().line("carol"),
                                       "presence = \"" + presence + "\"\n");
  fixture.require = "[require]\nrule = \"carol\"\n";
  fixture.signers = {};
  Envelope envelope = fixture.envelope();
  const Bytes message = statement::pae(statement::access_type, envelope.payload);
  envelope.signatures = {{"carol", sshsig(flags, message)}};
  return fixture.decide(envelope);
}

TEST(FidoKey, VouchesWhenItWasTouchedAndWithAPinWhereThePolicySaysSo) {
  constexpr std::uint8_t touched = 0x01;
  constexpr std::uint8_t verified = 0x04;
  EXPECT_TRUE(decide(touched, "touched").is_allowed());
  EXPECT_TRUE(decide(touched | verified, "verified").is_allowed());
  EXPECT_EQ(decide(0, "touched").reason, Reason::rule_unmet);
  EXPECT_EQ(decide(verified, "touched").reason, Reason::rule_unmet);
  EXPECT_EQ(decide(touched, "verified").reason, Reason::rule_unmet);
  EXPECT_NE(decide(touched, "verified").roots.at(0).why.find("PIN"), std::string::npos);
}

}  // namespace
}  // namespace quorate::attestation
