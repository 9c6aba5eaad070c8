#include "proto/encoding/file_type.h"

#include <gmock/gmock.h>

#include <tuple>
#include <vector>

#include "tests/support/shell_test.h"

namespace quorate::encoding {
namespace {

using ::testing::HasSubstr;

class WrongFile : public testing::ShellTest {
 protected:
  void SetUp() override {
    folder.write("conf", "[ca]\ndefault_ca=ca\ndatabase=index\ndefault_md=default\n");
    sh("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert "
       "-subj /CN=a && openssl req -new -key key -subj /CN=a -out csr && "
       R"(printf 'R\t400101000000Z\t250101000000Z\t01\tunknown\t/CN=a\n' >index && )"
       "openssl ca -config conf -cert cert -keyfile key -gencrl -crldays 1 -out crl");
  }
  std::string said(const std::string& command, FileType wanted) const {
    return wrong_file(sh(command), wanted).value_or("");
  }
};

TEST_F(WrongFile, IsNamedInPemAndDer) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"cat csr", "a CSR"},
      {"sed 's/CERTIFICATE/NEW &/' csr | iconv -t UTF-16", "a CSR"},
      {"openssl req -in csr -outform der", "a CSR"},
      {"cat key cert", "a certificate"},
      {"openssl x509 -in cert -outform der", "a certificate"},
      {"cat crl", "a CRL"},
      {"openssl crl -in crl -outform der", "a CRL"},
      {"openssl pkcs12 -export -in cert -inkey key -passout pass:secret", "a PKCS#12"},
      {"openssl pkey -in key -outform der", "a private key"},
      {"openssl pkcs8 -topk8 -in key -outform der -passout pass:secret", "a private key"},
      {"cat index", "the index.txt"},
      {R"(printf '\376\355\376\355\0\0\0\2')", "a Java keystore"},
      {R"(printf '\230\63\4')", "a public key (OpenPGP)"},
      {"echo -----BEGIN PGP PRIVATE KEY BLOCK-----", "a private key (OpenPGP)"},
      {"echo", "an empty file"}};
  for (const auto& [command, name] : cases)
    EXPECT_THAT(said(command, FileType::ssh_key), HasSubstr("it is " + name)) << command;
  EXPECT_THAT(said("cat index", FileType::crl), HasSubstr("easyrsa gen-crl"));
}

TEST_F(WrongFile, IsNotWhatIsWantedUnknownOrCutOff) {
  EXPECT_EQ(said("cat key cert csr", FileType::certificate), "");
  EXPECT_EQ(said("cat key cert csr", FileType::csr), "");
  EXPECT_EQ(said("cat key cert csr", FileType::private_key), "");
  EXPECT_EQ(said("echo 0 Müller", FileType::csr), "");
  EXPECT_EQ(said("echo Łukasz", FileType::csr), "");
  EXPECT_EQ(said("openssl x509 -in cert -outform der | head -c 99", FileType::csr), "");
}

TEST_F(WrongFile, BecomesTheWantedOneByTheCommandInTheMessage) {
  const std::string pkcs12 = "openssl pkcs12 -export -in cert -inkey key -passout pass:secret";
  const std::string pkcs7 = "openssl crl2pkcs7 -in crl -certfile cert";
  const std::string passwords = " -passin pass:secret -passout pass:secret";
  const std::vector<std::tuple<std::string, FileType, std::string, std::string>> cases = {
      {pkcs12, FileType::certificate, passwords, "BEGIN CERTIFICATE-"},
      {pkcs12, FileType::revocable, passwords, "BEGIN CERTIFICATE-"},
      {pkcs12, FileType::private_key, passwords, "PRIVATE KEY-"},
      {pkcs12, FileType::csr, passwords + " -subj /CN=a", "BEGIN CERTIFICATE REQUEST"},
      {pkcs7, FileType::traceable, "", "BEGIN CERTIFICATE-"},
      {pkcs7 + " -outform der", FileType::certificate, "", "BEGIN CERTIFICATE-"},
      {pkcs7 + " -outform der", FileType::crl, "", "BEGIN X509 CRL"},
      {"openssl x509 -in cert -trustout", FileType::certificate, "", "BEGIN CERTIFICATE-"},
      {"openssl pkey -in key -outform der", FileType::csr, " -subj /CN=a", "REQUEST"},
      {"openssl pkey -in key -pubout -outform der", FileType::ssh_key, " >NEW", "ecdsa-sha2"}};
  for (const auto& [command, wanted, more, sign] : cases) {
    const std::string message = said("rm -f NEW; " + command + " | tee FILE", wanted);
    const std::size_t begin = message.find('`') + 1;
    sh(message.substr(begin, message.find('`', begin) - begin) + more);
    EXPECT_THAT(content("NEW"), HasSubstr(sign)) << message;
  }
}

}  // namespace
}  // namespace quorate::encoding
