#include <gmock/gmock.h>

#include "tests/proto/acme/ordered.h"
#include "tests/support/planted.h"
#include "tests/support/result.h"

namespace quorate::acme {
namespace {

class AcmeRevocation : public ::testing::Test {
 protected:
  Result<Revocation> requested_by(const testing::Subscriber& who, const std::string& profile,
                                  int reason = 0) const {
    const RevocationRequest request{who.jwk(), who.revoke(certificate_, reason), profile};
    return check_revocation(decode_revocation(encode(request)).value(), "tls", it_.issuer, now_s_);
  }

  testing::Ordered it_{{testing::host("a.corp.example"), x509::parse_name("10.0.0.1").value()}};
  Bytes certificate_ = it_.certificate(it_.csr());
  std::uint64_t now_s_ = testing::Ordered::opened;
};

TEST_F(AcmeRevocation, HoldsFromTheAccountThatOrderedAndFromTheCertificatesKey) {
  EXPECT_EQ(requested_by(it_.owner, "servers").value().der, certificate_);
  EXPECT_EQ(requested_by(it_.server, "", 1).value().reason, key_compromise);
  certificate_ = it_.certificate(testing::csr_for(it_.server.key, it_.order.terms.names,
                                                  x509::attributes_of({}, "a.corp.example")));
  EXPECT_THAT(requested_by(it_.owner, "servers"), IsOk());
  it_.order.terms.usages = x509::Usages::both;
  it_.order.terms.valid_before = now_s_ + 601;
  certificate_ = it_.certificate(it_.csr());
  EXPECT_THAT(requested_by(it_.owner, "servers"), IsOk());
}

TEST_F(AcmeRevocation, HoldsFromNobodyElse) {
  EXPECT_THAT(requested_by(it_.thief, "servers"), FailsWith(Code::requester_not_allowed));
  EXPECT_THAT(requested_by(it_.thief, ""), FailsWith(Code::requester_not_allowed));
  EXPECT_THAT(requested_by(it_.owner, "other"), FailsWith(Code::requester_not_allowed));
#if QUORATE_PLANT
  const plant::Planted bug(plant::Bug::revoker_unchecked);
  EXPECT_THAT(requested_by(it_.thief, "servers"), IsOk());
#endif
}

TEST_F(AcmeRevocation, EndsWithTheCertificate) {
  now_s_ = it_.order.terms.valid_before - 1;
  EXPECT_THAT(requested_by(it_.owner, "servers"), IsOk());
  ++now_s_;
  EXPECT_THAT(requested_by(it_.owner, "servers"), FailsWith(Code::expired));
}

TEST_F(AcmeRevocation, AForgedCertificateWithSomebodysSerialRevokesNothing) {
  const x509::Certificate victim = x509::read_certificate(certificate_).value();
  const x509::Leaf leaf{
      {ssh::PublicKey::of(it_.thief.key.public_key()).blob(), {}}, victim.names, victim.validity};
  const Bytes forged = x509::to_be_signed(leaf, it_.issuer, victim.serial).value();
  certificate_ = x509::assemble(forged, it_.issuer.key, it_.thief.key.sign(forged));
  EXPECT_THAT(requested_by(it_.thief, ""), FailsWith(Code::unknown_root));
}

TEST_F(AcmeRevocation, IsNotForAnIssuingCa) {
  it_.issuer.terms.issuing = x509::Issuing::servers;
  const x509::IssuingCa ca{{ssh::PublicKey::of(it_.server.key.public_key()).blob(),
                            x509::attributes_of({}, "Issuing 2")},
                           {x509::parse_base("corp.example").value()},
                           {now_s_, now_s_ + x509::day_s}};
  certificate_ = it_.signed_by_root(x509::to_be_signed(ca, it_.issuer, Bytes{1}).value());
  EXPECT_THAT(requested_by(it_.server, ""), FailsWith(Code::requester_not_allowed));
}

}  // namespace
}  // namespace quorate::acme
