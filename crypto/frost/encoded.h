// Commitments as they travel, before anybody has looked whether their halves are points of the group.
// That test is dear, and a coordinator needs it only where something went wrong: the signers make it.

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

// Fails with `malformed` where Point::parse() does. Several together are quicker; all or none.
Result<Commitment> decoded(const EncodedCommitment& commitment);
Result<std::vector<Commitment>> decoded(std::span<const EncodedCommitment> commitments);

}  // namespace quorate::frost
