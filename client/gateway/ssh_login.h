// A login with an SSH certificate of a threshold root, which counts only with an attestation beside
// it: the quorum that issued the certificate is one root, and the policy wants others too.
//
//   1. the person gets a certificate, and an attestation for the same key (`cnf.ssh`) and for the
//      account: the resource is that of [ssh], a slash and the user's name
//   2. POST /quorate/certificate     the certificate's line, and after it the envelope
//   3. sshd asks `quorate-gateway sshd-principals`, which asks /v1/ssh/principals
//
// sshd itself proves that the person holds the key, and asks twice or more for one login; so a
// statement that may be used once is used up by step 2.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "client/gateway/config.h"
#include "crypto/base/result.h"
#include "proto/attestation/revocations.h"
#include "proto/attestation/verify.h"

namespace quorate::gateway {

struct SshLogin {
  std::string user;      // only in sshd's question
  std::string envelope;  // only where it is deposited
  std::string ca;        // fingerprint
  std::uint64_t serial;
  attestation::HeldKey key;
  std::string revocable;  // as revocation lists name the certificate
};

// "certificate LF envelope". `malformed`; `unknown_root`: not of a root that [ssh] names;
// `signature_invalid`: not signed by it.
[[nodiscard]] Result<SshLogin> read_deposit(std::string_view body, const SshSettings& settings);

// "user LF certificate LF", as the command writes it. The same errors.
[[nodiscard]] Result<SshLogin> read_login(std::string_view body, const SshSettings& settings);

// `revoked` where a list names this very certificate.
[[nodiscard]] Status check_not_revoked(const SshLogin& login,
                                       const attestation::Revocations* revocations,
                                       std::uint64_t now_s);

}  // namespace quorate::gateway
