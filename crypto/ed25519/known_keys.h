// Points that stay, decoded once and with tables: B, and the keys that this thread verifies with again and again.
// Inside crypto/ed25519 only.

#pragma once

#include "crypto/vartime/curve.h"

namespace quorate::ed25519 {

vartime::Term base_term(const ByteArray<32>& scalar);

// With the negative of a key; none where is_usable_key() says no. Good until the thread's next call of either.
std::optional<vartime::Term> minus_key_term(const ByteArray<32>& scalar,
                                            const vartime::Encoding& key);
bool is_known_as_usable(const vartime::Encoding& key);

}  // namespace quorate::ed25519
