#include "proto/attestation/key_binding.h"

#include <gtest/gtest.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include "proto/ssh/armour.h"

namespace quorate::attestation {
namespace {

// A certificate as anybody makes himself one.
struct Certificate {
  Bytes der;
  std::string pem;

  Certificate() {
    EVP_PKEY* key = EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519");
    X509* made = X509_new();
    X509_set_version(made, 2);
    ASN1_INTEGER_set(X509_get_serialNumber(made), 7);
    X509_gmtime_adj(X509_getm_notBefore(made), 0);
    X509_gmtime_adj(X509_getm_notAfter(made), 3600);
    X509_set_pubkey(made, key);
    X509_sign(made, key, nullptr);
    der.resize(static_cast<std::size_t>(i2d_X509(made, nullptr)));
    unsigned char* out = der.data();
    i2d_X509(made, &out);
    BIO* memory = BIO_new(BIO_s_mem());
    PEM_write_bio_X509(memory, made);
    char* text = nullptr;
    const long size = BIO_get_mem_data(memory, &text);
    pem.assign(text, static_cast<std::size_t>(size));
    BIO_free(memory);
    X509_free(made);
    EVP_PKEY_free(key);
  }
};

const Certificate& certificate() {
  static const Certificate made;
  return made;
}

// As nginx does for $ssl_client_escaped_cert: everything but letters, digits and -._~
std::string escaped(const std::string& text) {
  std::string out;
  for (const char c : text) {
    if (std::isalnum(static_cast<unsigned char>(c)) != 0 ||
        std::string("-._~").find(c) != std::string::npos) {
      out += c;
    } else {
      constexpr char digits[] = "0123456789ABCDEF";
      const auto byte = static_cast<unsigned char>(c);
      out += {'%', digits[byte >> 4], digits[byte & 15]};
    }
  }
  return out;
}

TEST(ForwardedCertificate, IsItsHashInEveryFormThatAProxyWrites) {
  const std::string wanted = thumbprint(certificate().der);
  std::string with_tabs = certificate().pem;  // nginx's older $ssl_client_cert
  for (std::size_t at = 0; (at = with_tabs.find('\n', at)) != std::string::npos; at += 2) {
    with_tabs.insert(at + 1, "\t");
  }
  const std::string base64 = ssh::to_base64(certificate().der);
  const std::string by = "By=spiffe://a/b;Hash=" + std::string(64, 'a') + ";";
  for (const std::string& form :
       {certificate().pem, escaped(certificate().pem), with_tabs, base64, ":" + base64 + ":",
        by + "Cert=\"" + escaped(certificate().pem) + "\"",
        "Cert=\"" + escaped(certificate().pem) + "\";Subject=\"CN=a;b,\\\"c\";URI=",
        by + "Chain=\"" + escaped(certificate().pem + Certificate().pem) + "\"",
        by + "Cert=\"" + escaped(certificate().pem) + "\";Chain=\"" +
            escaped(certificate().pem + Certificate().pem) + "\""}) {
    const auto key = key_of_certificate(form);
    ASSERT_TRUE(key.has_value()) << key.error().message << "\n" << form;
    EXPECT_EQ(key->kind, statement::AccessPayload::Confirmation::x5t_s256);
    EXPECT_EQ(key->thumbprint, wanted);
  }
}

// Who makes a certificate writes its names, too, and Envoy does not quote them all.
TEST(ForwardedCertificate, IsNotTakenFromANameInAnother) {
  const std::string cert = "Cert=\"" + escaped(certificate().pem) + "\"";
  for (const std::string& header :
       {"Hash=a;URI=x;" + cert, "Hash=a;Subject=\"\";DNS=x;" + cert, std::string("By=x;Hash=a"),
        "Hash=a," + cert, cert + "," + cert, "Hash=a;Subject=\"CN=a;" + escaped(cert) + "\""}) {
    const auto key = key_of_certificate(header);
    ASSERT_FALSE(key.has_value()) << header;
    EXPECT_EQ(key.error().code, Code::malformed);
  }
}

// Where Envoy only adds to the header, a client writes the beginning of it.
TEST(ForwardedCertificate, IsNotWhatAClientPutsBeforeHisOwn) {
  const std::string victim = "Cert=\"" + escaped(certificate().pem) + "\"";
  const std::string hop = ",By=spiffe://a/b;Hash=" + std::string(64, 'a');
  const std::string own = hop + ";Cert=\"" + escaped(Certificate().pem) + "\"";
  for (const std::string& header :
       {victim + ";Subject=\"" + own, victim + ";Subject=\"" + own + ";Subject=\"\"",
        victim + ";URI=a\"" + own, victim + "x" + own, victim + ";Subject=\"",
        victim + ";Subject=\"\\",
        // An Envoy that writes no certificate, and names in the client's that have quotes.
        victim + ";Subject=\"" + hop + ";URI=a\"", "By=\"" + hop + ";URI=a\";" + victim}) {
    const auto key = key_of_certificate(header);
    ASSERT_FALSE(key.has_value()) << header;
    EXPECT_EQ(key.error().code, Code::malformed);
  }
}

TEST(ForwardedCertificate, IsRefusedWhereItIsNotOneAlone) {
  const std::string& pem = certificate().pem;
  const std::string base64 = ssh::to_base64(certificate().der);
  Bytes longer = certificate().der;
  longer.push_back(0);
  for (const std::string& wrong :
       {std::string(), std::string("(null)"), pem + pem, escaped(pem + pem), escaped(pem) + "%2",
        escaped(pem) + "%zz", ":" + base64 + ":, :" + base64 + ":", base64 + "," + base64,
        ssh::to_base64(longer), ssh::to_base64(Bytes{0x30, 0}), pem.substr(0, pem.size() / 2)}) {
    const auto key = key_of_certificate(wrong);
    ASSERT_FALSE(key.has_value()) << wrong;
    EXPECT_EQ(key.error().code, Code::malformed);
  }
  EXPECT_EQ(key_of_certificate(std::string(100'000, 'A')).error().code, Code::too_large);
}

}  // namespace
}  // namespace quorate::attestation
