#include "crypto/frost/encoded.h"

namespace quorate::frost {

EncodedCommitment encoded(const Commitment& commitment) {
  return {commitment.signer, commitment.hiding.bytes(), commitment.binding.bytes()};
}

std::vector<EncodedCommitment> encoded(std::span<const Commitment> commitments) {
  std::vector<EncodedCommitment> out;
  out.reserve(commitments.size());
  for (const Commitment& commitment : commitments) out.push_back(encoded(commitment));
  return out;
}

Result<Commitment> decoded(const EncodedCommitment& commitment) {
  QUORATE_TRY(const std::vector<Commitment> commitments, decoded(std::span(&commitment, 1)));
  return commitments.front();
}

Result<std::vector<Commitment>> decoded(std::span<const EncodedCommitment> commitments) {
  std::vector<ByteView> encodings;
  encodings.reserve(2 * commitments.size());
  for (const EncodedCommitment& commitment : commitments) {
    encodings.emplace_back(commitment.hiding);
    encodings.emplace_back(commitment.binding);
  }
  QUORATE_TRY(const std::vector<ed25519::Point> points, ed25519::Point::parse_all(encodings));
  std::vector<Commitment> out;
  out.reserve(commitments.size());
  for (std::size_t i = 0; i < commitments.size(); ++i)
    out.push_back({commitments[i].signer, points[2 * i], points[2 * i + 1]});
  return out;
}

}  // namespace quorate::frost
