#pragma once

#include <initializer_list>

#include "crypto/base/bytes.h"

namespace quorate {

// Returns the SHA-512 of `start` followed by `parts`. It is twice as fast as libsodium's, but does
// not wipe its state, so the input must be public.
ByteArray<64> public_sha512(std::initializer_list<ByteView> parts, ByteView start = {});

}  // namespace quorate
