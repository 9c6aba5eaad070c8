// Speeds up verification by caching decoded points and tables of their multiples: for the base
// point B, and per thread for frequently used public keys. Internal to crypto/ed25519.

#pragma once

#include "crypto/vartime/curve.h"

namespace quorate::ed25519 {

// Returns the term scalar·B.
vartime::Term base_term(const ByteArray<32>& scalar);

// Returns the term scalar·(-key), or nullopt if `is_usable_key()` would reject the key. The term
// points into the cache, and is valid only until this thread next calls this function.
std::optional<vartime::Term> minus_key_term(const ByteArray<32>& scalar,
                                            const vartime::Encoding& key);
// Implements `is_usable_key()`. A key that is not yet cached is validated in full.
bool is_known_as_usable(const vartime::Encoding& key);

}  // namespace quorate::ed25519
