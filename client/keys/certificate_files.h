// Certificates in files: chains, containers other than PEM, and the one that a server has
// installed.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/keys/passphrase.h"
#include "proto/ssh/ssh_key.h"
#include "proto/x509/chain.h"
#include "proto/x509/read_certificate_and_crl.h"

namespace quorate::x509 {

// The key of a server or a person who brings none.

struct NewKey {
  ssh::PublicKey public_key;
  keys::Wiped pem;  // PKCS#8
};

// Also in the spellings of other tools: `P-256`, `rsa:4096`, `rsa`. Empty: the default. From
// OpenSSL's generator: no protocol rests on it, and nothing replays it. `usage`, `tool_failed`.
Result<NewKey> make_key(std::string_view type);

// Whether `key_pem` is the intact, unencrypted private key of the first certificate in `chain_pem`.
bool is_key_of_certificate(const keys::Wiped& key_pem, std::string_view chain_pem);

// Chains in files: as a parent hands them out, and as they stand behind a server's certificate.

// Puts certificates in order, however they came and how often. The first is the one for `key`, or
// without a key the one that issued no other. `usage` if one is no part of that chain.
Result<Chain> ordered_chain(std::vector<Bytes> certificates,
                            const std::optional<ssh::PublicKey>& key);

std::string pem_of(const std::vector<Bytes>& certificates);

// For the three below, `rest` is what a file holds after the last line of a leaf's PEM. Only the
// certificates that follow at once count: those further on may be what the holder trusts.
std::vector<Bytes> certificates_behind(std::string_view rest);
// With `sent` in the place of the root's earlier certificates and of their parents. Self-signed
// parents and strangers stay. Nothing changes if `sent` is empty.
std::string with_chain(std::string_view rest, const std::vector<Bytes>& sent,
                       const ssh::PublicKey& root);
// Without the root's certificates and their parents, for a leaf that another root has renewed.
// Self-signed ones and strangers stay.
std::string without_chain(std::string_view rest, const ssh::PublicKey& root);

// The files in which programs take a certificate, other than PEM. Certificates are in DER, the
// holder's first. Both fail with `tool_failed`.

// PKCS#7 in DER, with certificates alone (RFC 2315).
Result<Bytes> pkcs7_of(const std::vector<Bytes>& certificates);

// PKCS#12 (RFC 7292) with AES-256, PBKDF2 and HMAC-SHA-256. `alias` is what Java and Windows call
// the entry.
Result<Bytes> pkcs12_of(const std::vector<Bytes>& certificates, const NewKey& key,
                        const keys::Wiped& passphrase, const std::string& alias);

// The certificate that a server's or a client's file is there for, and that file with another in
// its place.

struct Installed {
  Bytes der;
  Certificate certificate;
  bool is_der = false;
  // What a file in PEM holds around it. `after` begins with the end of the armour's last line.
  std::string before = {};
  std::string after = {};
};

// The first certificate; but the leaf where a CA stands first, as in an .ovpn. Fails with `usage`,
// also if there are several leaves behind that CA.
Result<Installed> find_installed(std::string_view file);

// The whole file, in its encoding. `behind` and `root` are as for with_chain(); DER has no room for
// them. Where OpenSSL has described the old certificate above its PEM, the new one is described
// there.
Result<std::string> with_successor(const Installed& old, ByteView der,
                                   const std::vector<Bytes>& behind, const ssh::PublicKey& root);

}  // namespace quorate::x509
