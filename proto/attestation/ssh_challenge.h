// Whoever holds the SSH key of `cnf.ssh` signs a challenge of the gateway with it, by ssh-agent or
//
//   printf '%s\n%s\n' AUDIENCE CHALLENGE | ssh-keygen -Y sign -n quorate-possession -f KEY
//
// The gateway's own name is signed along: a gateway that hands on the challenge of another one gets
// a signature that the other one refuses.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/attestation/verify.h"

namespace quorate::attestation {

inline constexpr std::string_view possession_namespace = "quorate-possession";

struct SshChallenge {
  std::string audience;   // what this gateway is called
  std::string challenge;  // random, given out once, and taken back when it was answered

  // Two lines.
  std::string message() const;
};

// The signature in its armour, as ssh-keygen writes it, or as a blob. Fails as ssh::verify() does:
// `evidence_malformed`, `signature_invalid`, `namespace_wrong`, `touch_required`.
[[nodiscard]] Result<HeldKey> verify_ssh(ByteView signature, const SshChallenge& challenge);

}  // namespace quorate::attestation
