// The SSH agent protocol (draft-miller-ssh-agent, and OpenSSH's PROTOCOL.agent), as far as an agent
// in front of another must read it. A message here is what follows the u32 length on the socket.

#pragma once

#include <string>
#include <variant>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::agent {

inline constexpr std::size_t message_limit = std::size_t{256} * 1024;  // as OpenSSH's

struct List {};
struct Sign {
  Bytes key;  // a public blob or a certificate
  Bytes data;
  std::uint32_t flags;
};
// session-bind@openssh.com: ssh says which host it talks to, and whether that host speaks from now
// on. The host's signature is left to the agent behind: here a binding only takes rights away.
struct Bind {
  Bytes host_key;
  bool is_forwarded;
};
struct RemoveAll {};
struct Lock {};
struct Unlock {};
struct Other {};  // not read, since it may hold a private key
using Message = std::variant<Other, List, Sign, Bind, RemoveAll, Lock, Unlock>;

struct Identity {
  Bytes key;
  std::string comment;
};

// Both fail with `malformed` or `too_large`.
[[nodiscard]] Result<Message> decode(ByteView message);
[[nodiscard]] Result<std::vector<Identity>> decode_identities(ByteView answer);

Bytes encode(const Sign& sign);
Bytes identities_answer(const std::vector<Identity>& identities);
Bytes signature_answer(ByteView signature_blob);
Bytes success();
Bytes failure();

}  // namespace quorate::agent
