#include "proto/encoding/file_type.h"

#include <openssl/err.h>
#include <openssl/pkcs12.h>
#include <openssl/x509.h>
#include <sodium.h>

#include <algorithm>
#include <array>
#include <vector>

#include "crypto/base/bytes.h"
#include "platform/text/utf8.h"

namespace quorate::encoding {
namespace {

// A type of file, by what messages call it.
struct Type {
  std::string_view name;
  friend bool operator==(const Type&, const Type&) = default;
};
constexpr Type empty_file{"an empty file"};
constexpr Type csr{"a CSR"};
constexpr Type certificate{"a certificate (X.509)"};
constexpr Type trusted_certificate{"a certificate with OpenSSL's trust settings"};
constexpr Type crl{"a CRL"};
constexpr Type pkcs12{"a PKCS#12 file"};
constexpr Type pkcs7_pem{"a PKCS#7 file"};
constexpr Type pkcs7_der{"a PKCS#7 file (DER)"};
constexpr Type keystore{"a Java keystore"};
constexpr Type ca_index{"the index.txt of OpenSSL or easy-rsa"};
constexpr Type private_pem{"a private key (PEM)"};
constexpr Type private_der{"a private key (DER)"};
constexpr Type private_ssh{"a private key (OpenSSH)"};
constexpr Type private_putty{"a private key (PuTTY)"};
constexpr Type private_openpgp{"a private key (OpenPGP)"};
constexpr Type public_pem{"a public key (PEM)"};
constexpr Type public_pkcs1{"a public key (PKCS#1)"};
constexpr Type public_der{"a public key (DER)"};
constexpr Type public_ssh{"a public key (OpenSSH)"};
constexpr Type public_rfc4716{"a public key (RFC 4716)"};
constexpr Type public_openpgp{"a public key (OpenPGP)"};
constexpr Type keybox{"a keyring of GnuPG"};
constexpr Type ssh_certificate{"a certificate (OpenSSH)"};
constexpr Type ssh_signature{"a signature (OpenSSH)"};
constexpr Type openpgp_signature{"a signature (OpenPGP)"};
constexpr Type krl{"a key revocation list of OpenSSH"};
constexpr Type saved_request{"a saved request of Quorate"};

struct Sign {
  std::string_view text;
  Type type;
};
// A file may hold several things. The first of them in this order names it.
constexpr auto signs = std::to_array<Sign>({
    {"BEGIN QUORATE REQUEST", saved_request},
    {"CERTIFICATE REQUEST-----", csr},
    {"BEGIN CERTIFICATE-----", certificate},
    {"BEGIN TRUSTED CERTIFICATE", trusted_certificate},
    {"BEGIN X509 CRL", crl},
    {"BEGIN PKCS7", pkcs7_pem},
    {"PuTTY-User-Key-File-", private_putty},
    {"OPENSSH PRIVATE KEY-----", private_ssh},
    {"PGP PRIVATE KEY BLOCK", private_openpgp},
    {"PRIVATE KEY-----", private_pem},
    {"BEGIN SSH2 PUBLIC KEY", public_rfc4716},
    {"BEGIN RSA PUBLIC KEY", public_pkcs1},
    {"BEGIN PUBLIC KEY", public_pem},
    {"BEGIN PGP PUBLIC KEY", public_openpgp},
    {"BEGIN PGP SIGNATURE", openpgp_signature},
    {"BEGIN SSH SIGNATURE", ssh_signature},
    {"-cert-v01@openssh.com AAAA", ssh_certificate},
    {"ssh-ed25519 AAAA", public_ssh},
    {"ssh-rsa AAAA", public_ssh},
    {" AAAAE2VjZHNh", public_ssh},  // ECDSA on any curve
    {"ed25519@openssh.com AAAA", public_ssh},
    {"nistp256@openssh.com AAAA", public_ssh},
});

template <auto decode, auto release>
bool decodes(ByteView der) {
  const unsigned char* next = der.data();
  ERR_set_mark();
  auto* const decoded = decode(nullptr, &next, static_cast<long>(der.size()));
  ERR_pop_to_mark();
  const bool is_one = decoded != nullptr;
  release(decoded);
  return is_one;
}

std::optional<Type> der_type(ByteView der) {
  if (der.empty() || der.front() != 0x30) return std::nullopt;
  if (decodes<d2i_X509, X509_free>(der)) return certificate;
  if (decodes<d2i_X509_REQ, X509_REQ_free>(der)) return csr;
  if (decodes<d2i_X509_CRL, X509_CRL_free>(der)) return crl;
  if (decodes<d2i_PKCS12, PKCS12_free>(der)) return pkcs12;
  if (decodes<d2i_PKCS7, PKCS7_free>(der)) return pkcs7_der;
  if (decodes<d2i_X509_PUBKEY, X509_PUBKEY_free>(der)) return public_der;
  // OpenSSL copies the input for each type of key that it knows. RSA of 16,384 bits takes 10 KiB.
  if (der.size() > std::size_t{16} * 1024) return std::nullopt;
  if (decodes<d2i_X509_SIG, X509_SIG_free>(der) || decodes<d2i_AutoPrivateKey, EVP_PKEY_free>(der))
    return private_der;
  return std::nullopt;
}

// By the first packet's tag, in the old form and the new. UTF-8 may begin with such a byte too, but
// has no version number behind it.
std::optional<Type> openpgp_type(std::string_view content) {
  if (content.substr(0, 7).find_first_of("\x04\x05\x06") == std::string_view::npos)
    return std::nullopt;
  if (content.find_first_of("\x94\x95\x96\xc5") == 0) return private_openpgp;
  if (content.find_first_of("\x98\x99\x9a\xc6") == 0) return public_openpgp;
  if (content.find_first_of("\x88\x89\x8a\xc2") == 0) return openpgp_signature;
  return std::nullopt;
}

// Its lines begin with a state and a time: `V<TAB>350101000000Z<TAB>`.
bool is_ca_index(std::string_view content) {
  if (!content.starts_with("V\t") && !content.starts_with("R\t") && !content.starts_with("E\t"))
    return false;
  const std::size_t end = content.find_first_not_of("0123456789", 2);
  return (end == 14 || end == 16) && content.substr(end).starts_with("Z\t");
}

std::vector<Type> types_in(std::string_view content) {
  if (content.find_first_not_of(" \t\r\n") == std::string_view::npos) return {empty_file};
  if (const auto type = der_type(bytes_of(content))) return {*type};
  if (const auto type = openpgp_type(content)) return {*type};
  if (content.starts_with("\xfe\xed\xfe\xed") || content.starts_with("\xce\xce\xce\xce"))
    return {keystore};
  if (content.starts_with("SSHKRL\n")) return {krl};
  if (content.size() >= 12 && content.substr(8, 4) == "KBXf") return {keybox};
  if (is_ca_index(content)) return {ca_index};
  std::string narrow = text::narrowed(content);
  Result<std::string> tidied = text::tidied(narrow);
  sodium_memzero(narrow.data(), narrow.size());
  if (!tidied) return {};
  std::string& text = *tidied;
  std::vector<Type> types;
  for (const Sign& sign : signs) {
    if (text.find(sign.text) != std::string::npos) types.push_back(sign.type);
  }
  sodium_memzero(text.data(), text.size());
  return types;
}

struct Want {
  std::string_view name;
  std::vector<Type> types;
  std::string_view advice;  // where the file can't be made into one
};

Want want_of(FileType wanted) {
  switch (wanted) {
    case FileType::certificate:
      return {"an X.509 certificate", {certificate}, "name the file with BEGIN CERTIFICATE in it"};
    case FileType::csr:
      return {"a CSR", {csr}, "`openssl req -new -key KEY` makes one where the private key is"};
    case FileType::crl:
      return {"a CRL", {crl}, "`openssl ca -gencrl` or `easyrsa gen-crl` makes one"};
    case FileType::private_key:
      return {"a private key that can be read here",
              {private_pem, private_der, private_ssh, private_openpgp},
              "give the file that you sign with (OpenSSH's has no .pub; GnuPG writes it with `gpg "
              "--export-secret-keys`)"};
    case FileType::ssh_key:
      return {"an OpenSSH public key", {public_ssh}, "name a file like id_ed25519.pub"};
    case FileType::revocable:
      return {"a certificate, an OpenSSH public key or a request",
              {certificate, ssh_certificate, public_ssh, saved_request},
              "name the certificate's own file, or write ROOT:SERIAL"};
    case FileType::traceable: break;
  }
  return {"a certificate, CRL, signature or request",
          {certificate, crl, ssh_certificate, ssh_signature, openpgp_signature, saved_request},
          "name the file that the quorum signed"};
}

struct Conversion {
  Type from;
  FileType to;
  std::string_view how;
};
constexpr auto conversions = std::to_array<Conversion>({
    {pkcs12, FileType::certificate,
     "`openssl pkcs12 -nokeys -in FILE -out NEW` takes its certificates out"},
    {pkcs7_pem, FileType::certificate,
     "`openssl pkcs7 -print_certs -in FILE -out NEW` takes its certificates out"},
    {pkcs7_der, FileType::certificate,
     "`openssl pkcs7 -inform der -print_certs -in FILE -out NEW` takes its certificates out"},
    {keystore, FileType::certificate,
     "`keytool -exportcert -rfc -keystore FILE -alias ALIAS -file NEW` takes one out"},
    {trusted_certificate, FileType::certificate,
     "`openssl x509 -in FILE -out NEW` writes it without them"},
    {csr, FileType::certificate, "name the certificate that was issued for it"},
    {saved_request, FileType::certificate, "`quorate request sign FILE` has it signed"},

    {certificate, FileType::csr, "--renew-in renews one"},
    {private_pem, FileType::csr, "`openssl req -new -key FILE -out NEW` makes one"},
    {private_der, FileType::csr, "`openssl req -new -key FILE -out NEW` makes one"},
    {pkcs12, FileType::csr, "`openssl req -new -key FILE -out NEW` makes one for its key"},
    {keystore, FileType::csr, "`keytool -certreq -keystore FILE -alias ALIAS -file NEW` makes one"},
    {saved_request, FileType::csr, "`quorate request sign FILE` has it signed"},

    {pkcs7_pem, FileType::crl, "`openssl pkcs7 -print_certs -in FILE -out NEW` takes its CRLs out"},
    {pkcs7_der, FileType::crl,
     "`openssl pkcs7 -inform der -print_certs -in FILE -out NEW` takes its CRLs out"},

    {pkcs12, FileType::private_key,
     "`openssl pkcs12 -nocerts -in FILE -out NEW` takes the key out"},
    {keystore, FileType::private_key,
     "`keytool -importkeystore -srckeystore FILE -destkeystore NEW -deststoretype pkcs12` converts "
     "it, and `openssl pkcs12 -nocerts` takes the key out of that"},
    {private_putty, FileType::private_key, "`puttygen FILE -O private-openssh -o NEW` converts it"},

    {private_putty, FileType::ssh_key, "`puttygen FILE -O public-openssh` prints its public half"},
    {private_ssh, FileType::ssh_key, "`ssh-keygen -y -f FILE` prints its public half"},
    {private_pem, FileType::ssh_key, "`ssh-keygen -y -f FILE` prints its public half"},
    {public_rfc4716, FileType::ssh_key, "`ssh-keygen -i -f FILE` converts it"},
    {public_pkcs1, FileType::ssh_key, "`ssh-keygen -i -m PEM -f FILE` converts it"},
    {public_pem, FileType::ssh_key, "`ssh-keygen -i -m PKCS8 -f FILE` converts it"},
    {public_der, FileType::ssh_key,
     "`openssl pkey -pubin -inform der -in FILE | ssh-keygen -i -m PKCS8 -f /dev/stdin` converts "
     "it"},
    {public_openpgp, FileType::ssh_key, "`gpg --export-ssh-key ID` prints its authentication key"},
    {keybox, FileType::ssh_key, "`gpg --export-ssh-key ID` prints an authentication key"},

    {ca_index, FileType::revocable, "write ROOT:0xSERIAL, with a serial from its fourth column"},
    {krl, FileType::traceable, "name its signature, FILE.sig"},
});

bool is_served_by(FileType wanted, FileType produced) {
  if (wanted == FileType::revocable && produced == FileType::ssh_key) return true;
  const bool takes_certificates = wanted == FileType::revocable || wanted == FileType::traceable;
  return produced == wanted || (takes_certificates && produced == FileType::certificate);
}

}  // namespace

std::optional<std::string> wrong_file(std::string_view content, FileType wanted) {
  const std::vector<Type> types = types_in(content);
  const Want want = want_of(wanted);
  if (types.empty() || std::ranges::find_first_of(types, want.types) != types.end())
    return std::nullopt;
  const auto conversion = std::ranges::find_if(conversions, [&](const Conversion& candidate) {
    return candidate.from == types.front() && is_served_by(wanted, candidate.to);
  });
  return "it is " + std::string(types.front().name) + ", not " + std::string(want.name) + ": " +
         std::string(conversion == conversions.end() ? want.advice : conversion->how);
}

}  // namespace quorate::encoding
