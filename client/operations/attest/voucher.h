// Signs an attestation with a person's SSH key, for a policy in which that person is a root.

#pragma once

#include <vector>

#include "client/operations/signing/request_signature.h"
#include "proto/attestation/policy.h"

namespace quorate::operations {

class Voucher {
 public:
  // Private keys with their public halves beside them, or public ones whose other half an agent
  // holds.
  explicit Voucher(std::vector<Path> keys) : keys_(std::move(keys)) {}

  // An SSHSIG blob over the PAE, by the key of this root: one of ours, else whatever the agent has.
  // The person may be asked for a passphrase or a touch. `key_unknown`: that key is not here.
  [[nodiscard]] Result<Bytes> vouch(const attestation::Root& root, ByteView pae) const;

 private:
  std::vector<Path> keys_;
};

}  // namespace quorate::operations
