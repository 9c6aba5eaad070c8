// Binds a request to the key of the guest who brings it. Every member sees the request and its ID
// token, and could otherwise visit the others with it and use up that person's limits.
//
//   nonce = raw6 random ‖ the first 10 bytes of hash("guest", raw6 random ‖ raw32 channel key)
//
// The ID token covers the statement, and with it this nonce.

#pragma once

#include <algorithm>

#include "proto/encoding/labelled.h"

namespace quorate::statement {

// Keeps the random bytes at the front. A nonce is bound to a key if this leaves it as it is.
inline ByteArray<16> guest_nonce(ByteArray<16> nonce, const ed25519::Point& guest) {
  constexpr std::size_t random_bytes = 6;
  const layout::Hash bound =
      layout::hash("guest", {ByteView(nonce).first(random_bytes), guest.bytes()});
  std::copy_n(bound.begin(), nonce.size() - random_bytes, nonce.begin() + random_bytes);
  return nonce;
}

}  // namespace quorate::statement
