// All that a newcomer needs to know of a quorum, in one word that can be pasted. It holds no
// secret. Whoever can change it on its way chooses the nodes and the host CA that the newcomer
// trusts.
//
//   "qr1-" ‖ base64url(body ‖ the first 4 bytes of hash("link", body))
//   body  str quorum ‖ text domain ‖ raw32 followed root ‖ list(blob host CA) ‖ list(node)
//   node  str name ‖ text operator ‖ text address ‖ raw32 identity ‖ raw32 cosigner

#pragma once

#include "client/home/roster.h"
#include "proto/ssh/ssh_key.h"

namespace quorate::home {

struct QuorumLink {
  Roster roster;
  std::string domain;  // of the servers
  ByteArray<32> followed_root;
  std::vector<ssh::PublicKey> host_authorities;

  friend bool operator==(const QuorumLink&, const QuorumLink&) = default;
};

// Whether it is meant as one, and not as a file's name.
bool is_link(std::string_view text);
std::string format(const QuorumLink& link);
// Passes over blanks and line ends. Fails with `usage`.
Result<QuorumLink> parse_link(std::string_view text);
// For comparing two links on the telephone.
std::string check_code(const QuorumLink& link);

}  // namespace quorate::home
