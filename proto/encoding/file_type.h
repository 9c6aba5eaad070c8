// The message for a file that a reader has refused because it is something else: a CSR, certificate
// or CRL in PEM or DER, PKCS#12, PKCS#7, a key, a Java keystore, OpenSSL's index.txt, OpenPGP, and
// more.
//
//   if (!found) return fail(Code::usage, wrong_file(content, FileType::crl).value_or("…"));
//
// It only words refusals: that it says nothing does not make a file good. No message holds anything
// of the file, and copies of the content are wiped.

#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace quorate::encoding {

enum class FileType {
  certificate,  // X.509
  csr,
  crl,
  private_key,
  ssh_key,    // public, as in id_ed25519.pub
  revocable,  // a certificate, an SSH key or a request
  traceable,  // what a root signed, or a request
};

// "it is a PKCS#12 file, not a certificate: `openssl pkcs12 -nokeys -in FILE -out NEW` takes ...".
// The caller puts the file's name in front. None if the content is of no known type, or of the
// wanted one: then the reader knows better what is wrong with it.
std::optional<std::string> wrong_file(std::string_view content, FileType wanted);

}  // namespace quorate::encoding
