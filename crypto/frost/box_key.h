// For envelopes of other sizes than those of envelope.h. Defined in envelope.cpp.

#pragma once

#include <optional>

#include "crypto/frost/envelope.h"

namespace quorate::dkg {

// The key that both sides arrive at: crypto_box_beforenm. Nothing where `other` is of low order.
std::optional<SecretBytes<32>> box_key(const ReceiveKey& own, const ReceivePublicKey& other);

}  // namespace quorate::dkg
