// Names, terms and keys. Whole documents are in tests/proto/statement/x509_test.cpp.

#include <gtest/gtest.h>

#include "proto/ssh/der.h"
#include "proto/x509/decoded.h"
#include "proto/x509/key.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "proto/x509/subject.h"
#include "tests/support/known_answers.h"
#include "tests/support/result.h"

namespace quorate::x509 {

namespace {

CaConstraints vector_terms() {
  return decode_terms(testing::bytes(testing::known_answers("x509.json", "terms")["rsa"])).value();
}

TEST(Names, HaveOneForm) {
  for (const char* name : {"db", "xn--mnchen-3ya.example", "*.a.example", "3com.example",
                           "A.b+c@a.example", "a_b.c", "URI:spiffe://a.example/b", "URI:urn:a:b",
                           "UPN:PC1$@CORP.EXAMPLE", "10.0.0.1", "2001:db8::1"})
    EXPECT_EQ(text(parse_name(name).value()), name);
  EXPECT_EQ(text(parse_name("2001:0DB8:0:0:0:0:0:1").value()), "2001:db8::1");
  for (const char* name :
       {"", ".a", "a..b", "-a.b", "a-.b", "*", "*.*.a.b", "a.0x7f", "10.1", "10.0.0.0/8", "@a.b",
        "a@", ".a@b.c", "a..b@c.d", "a@b@c.d", "::ffff:10.0.0.1"})
    EXPECT_THAT(parse_name(name), FailsWith(Code::malformed)) << name;
  EXPECT_THAT(parse_name(std::string(63, 'a')), IsOk());
  EXPECT_THAT(parse_name(std::string(64, 'a')), FailsWith(Code::malformed));
}

TEST(CaConstraints, AreShownInWords) {
  const auto lines = describe(vector_terms());
  EXPECT_EQ(lines.at(0).second, "O=Corp Example, CN=Corp Example TLS Root 1");
  EXPECT_EQ(lines.at(1).second, "corp.example, @corp.example, 10.0.0.0/8");
}

TEST(CaConstraints, WithABrokenFieldAreRefused) {
  const std::vector<std::pair<void (*)(CaConstraints&), Code>> changes = {
      {[](CaConstraints& t) { append(t.subject, subject_of({}, "more")); }, Code::malformed},
      {[](CaConstraints& t) { t.subject = subject_of({}, ""); }, Code::malformed},
      {[](CaConstraints& t) { t.subject = der::sequence({der::value(der::Tag::set, {})}); },
       Code::malformed},
      {[](CaConstraints& t) { t.subject = subject_of({}, "\xff"); }, Code::malformed},
      {[](CaConstraints& t) { t.subject = subject_of({}, std::string(1024, 'a')); },
       Code::too_large},
      {[](CaConstraints& t) { t.key_id.resize(33); }, Code::too_large},
      {[](CaConstraints& t) { t.scope.erase(t.scope.begin()); }, Code::malformed},
      {[](CaConstraints& t) { t.scope.back().value = {10, 0, 0, 0, 255, 0, 255, 0}; },
       Code::malformed},
      {[](CaConstraints& t) { t.scope.back().value = {10, 0, 0, 1, 255, 0, 0, 0}; },
       Code::malformed},
      {[](CaConstraints& t) { t.crl = "https://a.example/crl"; }, Code::malformed},
      {[](CaConstraints& t) { t.crl = "http://a@b.example/crl"; }, Code::malformed},
      {[](CaConstraints& t) { t.validity = {0, max_root_validity_s + 1}; },
       Code::validity_not_allowed}};
  for (const auto& [change, code] : changes) {
    CaConstraints terms = vector_terms();
    change(terms);
    EXPECT_THAT(decode_terms(encode(terms)), FailsWith(code)) << to_hex(encode(terms));
  }
}

TEST(Keys, AreWrittenAsOpenSslWritesThem) {
  const auto spki_on = [](const char* curve) {
    const Owned<EVP_PKEY, EVP_PKEY_free> key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", curve));
    return encoded<i2d_PUBKEY>(key.get());
  };
  for (const char* curve : {"P-256", "P-384", "P-521"}) {
    const Bytes spki = spki_on(curve);
    EXPECT_EQ(spki_of(key_of(spki).value()), spki) << curve;
  }
  EXPECT_THAT(key_of(spki_on("secp256k1")), FailsWith(Code::key_not_allowed));
}

TEST(Crl, AFullOneAscendsByNumberAndOpenSslReadsIt) {
  const Issuer issuer{
      key_of(testing::bytes(testing::known_answers("x509.json", "roots")["rsa"]["spki"])).value(),
      vector_terms()};
  CrlFields fields{{}, 2'524'607'999, 2'524'608'000, Bytes(8, 0xff)};
  for (int serial = 5199; serial >= 0; --serial) {
    Serial& bytes = fields.serials.emplace_back();
    if (serial > 255) bytes.push_back(static_cast<std::uint8_t>(serial >> 8));
    bytes.push_back(static_cast<std::uint8_t>(serial));
  }
  const Bytes tbs = to_be_signed(fields, issuer);
  const Bytes der = assemble(tbs, issuer.key, Bytes(256));
  EXPECT_EQ(signed_part(der).value(), tbs);
  const auto crl = decoded<X509_CRL, d2i_X509_CRL, X509_CRL_free>(der);
  ASSERT_NE(crl, nullptr);
  EXPECT_EQ(ASN1_TIME_cmp_time_t(X509_CRL_get0_lastUpdate(crl.get()), 2'524'607'999), 0);
  EXPECT_EQ(ASN1_TIME_cmp_time_t(X509_CRL_get0_nextUpdate(crl.get()), 2'524'608'000), 0);
  for (int i = 0; i < 5200; ++i)
    ASSERT_EQ(ASN1_INTEGER_get(X509_REVOKED_get0_serialNumber(
                  sk_X509_REVOKED_value(X509_CRL_get_REVOKED(crl.get()), i))),
              i);
}

}  // namespace

}  // namespace quorate::x509
