#include "proto/attestation/signature_cache.h"

#include <cstring>

#include "crypto/base/invariant.h"
#include "proto/encoding/sha256.h"
#include "proto/statement/access_payload.h"

namespace quorate::attestation {

SignedMessage::SignedMessage(const Envelope& envelope)
    : pae_(statement::pae(envelope.payload_type, envelope.payload)),
      document_(encoding::document(pae_)) {}

std::size_t SignatureCache::FirstWord::operator()(const statement::Hash& hash) const noexcept {
  std::size_t word = 0;
  std::memcpy(&word, hash.data(), sizeof word);
  return word;
}

Status SignatureCache::check(const statement::TrustRoot& root, const SignedMessage& message,
                             ByteView signature) {
  QUORATE_INVARIANT(root.is_threshold());
  // The concatenation is unambiguous, because a key's blob encodes its algorithm and its lengths.
  const statement::Hash entry = encoding::sha256({message.document(), root.key->blob(), signature});
  if (valid_.contains(entry)) return Done{};
  QUORATE_CHECK(root.check_signature(message.pae(), signature));
  if (valid_.size() >= max_size_) valid_.clear();
  valid_.insert(entry);
  return Done{};
}

}  // namespace quorate::attestation
