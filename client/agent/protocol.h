// The SSH agent protocol (draft-miller-ssh-agent, and OpenSSH's PROTOCOL.agent), as far as an agent
// in front of another must read it. A message here is what follows the u32 length on the socket.

#pragma once

#include <string>
#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/ssh/ssh_certificate.h"

namespace quorate::agent {

inline constexpr std::size_t message_limit = std::size_t{256} * 1024;  // as OpenSSH's

struct List {};
struct Sign {
  Bytes key;  // a public blob or a certificate
  Bytes data;
  std::uint32_t flags;
};
// session-bind@openssh.com: ssh says which host it talks to, and whether that host speaks from now
// on. Here a binding only takes rights away, so it counts whether or not the host has signed it.
struct Bind {
  Bytes host_key;
  bool is_forwarded;
  Bytes session_id;
  Bytes signature;

  bool is_signed() const;
};
struct Remove {
  Bytes key;  // a public blob or a certificate
};
struct RemoveAll {};
struct Lock {};
struct Unlock {};
struct Other {};  // not read, since it may hold a private key
using Message = std::variant<Other, List, Sign, Bind, Remove, RemoveAll, Lock, Unlock>;

struct Identity {
  Bytes key;
  std::string comment;
};

// Both fail with `malformed` or `too_large`.
Result<Message> decode(ByteView message);
Result<std::vector<Identity>> decode_identities(ByteView answer);

Bytes encode(const Sign& sign);
Bytes identities_answer(const std::vector<Identity>& identities);
Bytes signature_answer(ByteView signature_blob);
Bytes success();
Bytes failure();

// What the bytes mean that an agent is given to sign. Roots sign statements only, so those bytes
// are read back into the fields from which nodes build them again.
//
// Two requests with the same fields, nonce and serial give the same certificate, and `audit trace`
// then names both requesters.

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

// A FileParams or CertificateParams from which exactly `data` follows. Else `malformed`, with words
// for whoever ran ssh-keygen.
Result<Params> read_params(ByteView data, const ssh::PublicKey& root);

// An SSHSIG in a namespace by which people ask, approve or administer: `quorate-…`.
bool is_evidence(ByteView data);

// A request to log in with this key or certificate: RFC 4252 section 7, also bound to a host.
bool is_login(ByteView data, const Bytes& key);

}  // namespace quorate::agent
