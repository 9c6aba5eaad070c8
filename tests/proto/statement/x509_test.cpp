// Kinds 8, 9, 20 and 21 against tests/vectors/x509.json.

#include "proto/statement/x509.h"
#include "crypto/base/printable.h"
#include "proto/statement/root_id.h"
#include "proto/statement/statement.h"
#include "proto/x509/key.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "tests/proto/statement/vectors.h"

namespace quorate::statement {

namespace {

using nlohmann::json;
using testing::bytes;

const json& x509_vectors() {
  static const json all = testing::known_answers("x509.json");
  return all;
}

x509::Issuer issuer_called(const std::string& name) {
  const Bytes spki = bytes(x509_vectors()["roots"][name.substr(0, name.find(','))]["spki"]);
  return x509::Issuer::of(x509::key_of(spki).value(), bytes(x509_vectors()["terms"][name])).value();
}

Bytes document_of_case(std::size_t index) {
  const json& one = x509_vectors()["cases"][index];
  return x509::documents_in(one["kind"] == 9 ? x509::crl_label : x509::certificate_label,
                            bytes_of(one["pem"].get<std::string>()))
      .value()
      .at(0);
}

TEST(X509Vectors, EveryDocumentIsBuiltToTheByte) {
  ASSERT_EQ(x509_vectors()["cases"].size(), 8U);
  for (std::size_t i = 0; i < 8; ++i) {
    const json& one = x509_vectors()["cases"][i];
    SCOPED_TRACE(one["name"].get<std::string>());
    const std::string root = one["root"];
    const x509::Issuer issuer = issuer_called(root);
    EXPECT_EQ(encode(issuer.terms), bytes(x509_vectors()["terms"][root]));
    const Statement asked = decode(bytes(one["statement"])).value();
    EXPECT_EQ(compose(asked).value(), bytes(one["statement"]));
    EXPECT_EQ(root_id_of(issuer.key), asked.root_id);
    EXPECT_EQ(to_hex(request_id(encode(asked))), one["request_id"]);
    for (const auto& [field, words] : describe(asked)) EXPECT_TRUE(is_printable(words)) << field;

    const bool is_crl = asked.kind == Kind::crl;
    const Result<Bytes> built =
        is_crl ? crl_to_be_signed(
                     asked, issuer,
                     bytes_of(x509_vectors()["lists"][root]["payload"].get<std::string>()))
               : to_be_signed(asked, issuer.key, encode(issuer.terms));
    ASSERT_THAT(built, IsOk());
    EXPECT_EQ(to_hex(*built), one["to_be_signed"]);
    EXPECT_EQ(to_hex(encoding::document(*built)), one["document"]);

    const Bytes der = document_of_case(i);
    const ByteView signature = ByteView(der).last(root == "ed25519" ? 64 : 256);
    EXPECT_EQ(x509::pem(is_crl ? x509::crl_label : x509::certificate_label,
                        x509::assemble(*built, issuer.key, signature)),
              one["pem"]);
    EXPECT_EQ(x509::signed_part(der).value(), *built);
    EXPECT_TRUE(x509::is_signed_by(der, issuer.key));
    EXPECT_FALSE(x509::is_signed_by(der, issuer_called(root == "ed25519" ? "rsa" : "ed25519").key));
    if (is_crl) continue;
    const x509::Certificate read = x509::read_certificate(der).value();
    EXPECT_EQ(to_hex(read.serial), one["serial"]);
    EXPECT_EQ(read.validity, validity_of(asked));
  }
}

TEST(X509Vectors, EveryRefusalHasItsCode) {
  ASSERT_EQ(x509_vectors()["refused"].size(), 46U);
  for (const json& one : x509_vectors()["refused"]) {
    Bytes refused = bytes(one["statement"]);
    // The vectors' 13 is a list of hashes by now.
    if (one["name"] == "a kind of tomorrow") refused[1] = 200;
    const auto built = [&]() -> Result<Bytes> {
      QUORATE_TRY(const Statement asked, decode(refused));
      return to_be_signed(asked, issuer_called("ed25519").key, bytes(one["terms"]));
    }();
    EXPECT_EQ(built ? "signed" : name(built.error().code), one["code"].get<std::string>())
        << one["name"];
  }
}

TEST(X509Root, OnlyWhatItsTermsGiveIsItsCertificate) {
  EXPECT_THAT(verify_root_certificate(document_of_case(0), issuer_called("ed25519")), IsOk());
  x509::Issuer issuer = issuer_called("rsa");
  Bytes own = document_of_case(1);
  EXPECT_THAT(verify_root_certificate(own, issuer), IsOk());
  EXPECT_THAT(verify_root_certificate(document_of_case(2), issuer),
              FailsWith(Code::field_not_allowed));
  own.back() ^= 1;
  EXPECT_THAT(verify_root_certificate(own, issuer), FailsWith(Code::signature_invalid));
  issuer.terms.scope.pop_back();
  EXPECT_THAT(verify_root_certificate(document_of_case(1), issuer),
              FailsWith(Code::field_not_allowed));
}

TEST(X509Root, WithoutTermsItSignsNothing) {
  const Statement asked = decode(bytes(x509_vectors()["cases"][0]["statement"])).value();
  EXPECT_THAT(to_be_signed(asked, issuer_called("ed25519").key), FailsWith(Code::unknown_kind));
}

TEST(X509Entries, WhatHasAnotherFormIsSomebodysName) {
  const std::string front = "X509:" + std::string(64, 'a') + ":";
  for (const std::string& serial : std::vector<std::string>{"00", "01", std::string(40, 'f')}) {
    EXPECT_EQ(entry_value(certificate_in({RevocationType::person, 1, front + serial}).value()),
              front + serial);
  }
  for (const std::string& serial :
       std::vector<std::string>{"", "1", "0001", "AB", "01:", std::string(42, 'f')}) {
    EXPECT_FALSE(certificate_in({RevocationType::person, 1, front + serial})) << serial;
  }
}

}  // namespace

}  // namespace quorate::statement
