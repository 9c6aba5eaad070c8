// Lower-case hexadecimal, for bytes that people read in files and command output.

#pragma once

#include <string>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate {

std::string to_hex(ByteView bytes);

// Accepts only the form that `to_hex()` writes. Fails with `malformed` on anything else, including
// upper case and an odd length.
Result<Bytes> from_hex(std::string_view text);

// Like `from_hex()`, but also fails with `malformed` unless the result has `n` bytes.
template <std::size_t n>
Result<ByteArray<n>> from_hex_exactly(std::string_view text) {
  QUORATE_TRY(const Bytes bytes, from_hex(text));
  if (bytes.size() != n) {
    return fail(Code::malformed, "expected " + std::to_string(2 * n) + " hex digits, found " +
                                     std::to_string(text.size()));
  }
  ByteArray<n> out;
  for (std::size_t i = 0; i < n; ++i) out[i] = bytes[i];
  return out;
}

}  // namespace quorate
