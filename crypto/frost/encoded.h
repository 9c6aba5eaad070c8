// Nonce commitments in wire form, whose two points have not been validated. Validation is expensive
// and the signers perform it anyway, so a coordinator forwards this form and decodes it only after
// something has gone wrong.

#pragma once

#include <span>
#include <vector>

#include "crypto/frost/package.h"

namespace quorate::frost {

struct EncodedCommitment {
  Identifier signer;
  ByteArray<32> hiding;
  ByteArray<32> binding;

  friend bool operator==(const EncodedCommitment&, const EncodedCommitment&) = default;
};

EncodedCommitment encoded(const Commitment& commitment);
std::vector<EncodedCommitment> encoded(std::span<const Commitment> commitments);

// Validates commitments. Fails with `malformed` if `Point::parse()` would reject any of their
// points. Decoding several in one call is faster.
Result<Commitment> decoded(const EncodedCommitment& commitment);
Result<std::vector<Commitment>> decoded(std::span<const EncodedCommitment> commitments);

}  // namespace quorate::frost
