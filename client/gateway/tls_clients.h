// Client certificates of the roots that [tls] names. One root alone signs them, so they let nobody in: an
// attestation that met the policy, and is bound to a certificate, is denied unless that certificate is its subject's own.

#pragma once

#include <map>

#include "client/gateway/trust_state.h"
#include "proto/attestation/decision.h"
#include "proto/ssh/ssh_key.h"
#include "proto/x509/validity.h"

namespace quorate::gateway {

class TlsClients {
 public:
  explicit TlsClients(std::vector<ssh::PublicKey> roots) : roots_(std::move(roots)) {}

  // Leaves the decision as it is, or denies: `possession`, `not_yet`, `expired`, `revoked`; and
  // `revocation_stale` while a batch of the certificate's root is missing. Without roots it denies nobody.
  void restrict_to_holder(attestation::Decision& decision, const std::string& forwarded,
                          const TrustState& trust_state, std::uint64_t now_s);

 private:
  // What does not change with time.
  struct Verified {
    std::string common_name;
    x509::Validity validity;
    statement::RootId root_id;
    std::string entry;        // on a revocation list
    std::string fingerprint;  // of its key
  };
  Result<Verified> verify(const std::string& forwarded);

  std::vector<ssh::PublicKey> roots_;
  std::map<std::string, Verified> known_;  // each comes again with every request of its holder
};

}  // namespace quorate::gateway
