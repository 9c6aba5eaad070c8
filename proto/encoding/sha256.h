// SHA-256 (FIPS 180-4). A node hashes with every answer: labelled bytes, and its ledger's tree.

#pragma once

#include <initializer_list>

#include "crypto/base/bytes.h"

namespace quorate::encoding {

// Of the parts one after the other, for public data. Uses the processor's own instructions where it
// has some: for a hundred bytes that is twice as fast as libsodium's.
ByteArray<32> sha256(std::initializer_list<ByteView> parts);
// Of `start`, and then of the parts.
ByteArray<32> sha256(std::initializer_list<ByteView> start, std::initializer_list<ByteView> parts);

}  // namespace quorate::encoding
