// What follows from the record of an Ed25519 root alone. It is computed once, and all requests in that
// epoch share it: the verification shares cost as much as verifying a signature.

#pragma once

#include <memory>

#include "proto/ceremony/epoch_record.h"

namespace quorate::coordinator {

struct KnownEpoch {
  ceremony::EpochRecord record;
  frost::Quorum quorum;
  frost::VerificationShares shares;
};

// Fails as EpochRecord::verification_shares() does. Each thread remembers the last few dozen.
[[nodiscard]] Result<std::shared_ptr<const KnownEpoch>> known_epoch(
    const ceremony::EpochRecord& record);

}  // namespace quorate::coordinator
