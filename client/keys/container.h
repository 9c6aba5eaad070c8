// The files in which programs take a certificate, other than PEM. Certificates are in DER, the
// holder's first. Both fail with `tool_failed`.

#pragma once

#include "client/keys/new_key.h"

namespace quorate::x509 {

// PKCS#7 in DER, with certificates alone (RFC 2315).
[[nodiscard]] Result<Bytes> pkcs7_of(const std::vector<Bytes>& certificates);

// PKCS#12 (RFC 7292) with AES-256, PBKDF2 and HMAC-SHA-256. `alias` is what Java and Windows call the entry.
[[nodiscard]] Result<Bytes> pkcs12_of(const std::vector<Bytes>& certificates, const NewKey& key,
                                      const key_file::Wiped& passphrase, const std::string& alias);

}  // namespace quorate::x509
