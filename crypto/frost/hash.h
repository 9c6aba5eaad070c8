// The domain-separated hash functions of FROST(Ed25519, SHA-512) (RFC 9591 section 6.1), plus one
// for key generation. They take their input in parts, so that callers need not concatenate secrets
// in a heap buffer.

#pragma once

#include <initializer_list>

#include "crypto/base/bytes.h"

namespace quorate::frost {

// In order: the RFC's H1, H3, H4 and H5, then HDKG for proofs of possession.
enum class Domain { rho, nonce, msg, com, dkg };

ByteArray<64> hash(Domain domain, std::initializer_list<ByteView> parts);
// Computes H2. It is plain SHA-512, so that FROST signatures verify as ordinary Ed25519.
ByteArray<64> hash_challenge(std::initializer_list<ByteView> parts);

}  // namespace quorate::frost
