// Key agreement for envelopes whose size differs from that in envelope.h, such as those of RSA
// shares. It is implemented in envelope.cpp.

#pragma once

#include <optional>

#include "crypto/frost/envelope.h"

namespace quorate::dkg {

// Derives the shared key with `crypto_box_beforenm`. Returns nullopt if `other` has low order.
std::optional<SecretBytes<32>> box_key(const ReceiveKey& own, const ReceivePublicKey& other);

}  // namespace quorate::dkg
