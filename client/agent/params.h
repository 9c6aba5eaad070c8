// What the bytes mean that an agent is given to sign. Roots sign statements only, so those bytes
// are read back into the fields from which nodes build them again.
//
// Two requests with the same fields, nonce and serial give the same certificate, and `audit trace`
// then names both requesters.

#pragma once

#include <string>
#include <variant>

#include "proto/ssh/ssh_certificate.h"

namespace quorate::agent {

struct LoginParams {};  // the agent's own certificate
struct FileParams {     // `ssh-keygen -Y sign`
  std::string name_space;
  ByteArray<64> sha512;
};
struct CertificateParams {  // `ssh-keygen -U -s`
  ssh::CertificateFields fields;
  ByteArray<32> nonce;
  std::uint64_t serial;
};
using Params = std::variant<LoginParams, FileParams, CertificateParams>;

// A FileParams or CertificateParams from which exactly `data` follows. Else `malformed`, with words for
// whoever ran ssh-keygen.
[[nodiscard]] Result<Params> read_params(ByteView data, const ssh::PublicKey& root);

// An SSHSIG in a namespace by which people ask, approve or administer: `quorate-…`.
bool is_evidence(ByteView data);

// A request to log in with this key or certificate: RFC 4252 section 7, also bound to a host.
bool is_login(ByteView data, const Bytes& key);

}  // namespace quorate::agent
