// A gateway checks a session's attestation on every request, and verifying the signatures is nearly
// half of that work. Whether a signature is valid depends only on the key and the message, so this
// cache remembers the valid ones.
//
// It stores no decision. The policy of the moment still chooses the keys, so nothing needs to be
// invalidated when a root is replaced or revoked. Not thread-safe.

#pragma once

#include <cstddef>
#include <unordered_set>

#include "proto/attestation/dsse_envelope.h"
#include "proto/statement/trust_bundle.h"

namespace quorate::attestation {

// What the roots sign for an envelope.
class SignedMessage {
 public:
  explicit SignedMessage(const Envelope& envelope);

  ByteView pae() const { return pae_; }
  const statement::Hash& document() const { return document_; }  // hash("tbs", PAE)

 private:
  Bytes pae_;
  statement::Hash document_;
};

class SignatureCache {
 public:
  // The default takes about 30 MB when full. A full cache is emptied, which costs each session in
  // use one more verification.
  explicit SignatureCache(std::size_t max_size = 500'000) : max_size_(max_size) {}

  // Has the result of root.check_signature(). Requires root.is_threshold().
  Status check(const statement::TrustRoot& root, const SignedMessage& message, ByteView signature);

  std::size_t size() const { return valid_.size(); }

 private:
  struct FirstWord {
    std::size_t operator()(const statement::Hash& hash) const noexcept;
  };

  std::size_t max_size_;
  std::unordered_set<statement::Hash, FirstWord> valid_;
};

}  // namespace quorate::attestation
