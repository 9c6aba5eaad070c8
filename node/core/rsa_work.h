// RSA partials whose verdicts are durable. They take milliseconds each, and less in company, so the core
// leaves them to its caller.

#pragma once

#include <span>
#include <vector>

#include "crypto/ed25519/signing_key.h"
#include "node/core/message.h"
#include "node/custody/custody.h"

namespace quorate::node {

struct RsaWork {
  // That share one check. More would save little, and each waits for the last.
  static constexpr std::size_t most_together = 32;

  std::size_t place;  // among the asks
  custody::RsaShareRef share;
  ByteArray<32> request_id;
  Bytes to_be_signed;
  Bytes verdict;
  bool wants_proof;
  bool is_resident;
  custody::Custody* custody;  // of the core's Parts, as is the next
  const ed25519::SigningKey* identity;

  // Whether the two may be computed together.
  bool goes_with(const RsaWork& other) const;
};

// One answer for each. All go with the first. On any thread.
std::vector<Answer> compute_partials(std::span<const RsaWork* const> together);

}  // namespace quorate::node
