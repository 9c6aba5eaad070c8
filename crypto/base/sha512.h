#pragma once

#include <initializer_list>

#include "crypto/base/bytes.h"

namespace quorate {

// Of `start` and the parts, one after the other. Twice as fast as libsodium's, and wipes nothing: for public data.
ByteArray<64> public_sha512(std::initializer_list<ByteView> parts, ByteView start = {});

}  // namespace quorate
