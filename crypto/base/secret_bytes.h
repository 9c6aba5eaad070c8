// A fixed-size buffer for secrets such as keys, seeds and PIN digests.

#pragma once

#include <algorithm>
#include <span>

#include <sodium/utils.h>

#include "crypto/base/bytes.h"

namespace quorate {

// The buffer starts as zeros and is filled through `writable()`. It is wiped on destruction and
// when moved from. To prevent accidental leaks it cannot be copied, compared or printed. Code reads
// it through `expose()`, which a reviewer can search for. The class does not lock its memory.
template <std::size_t n>
class SecretBytes {
 public:
  SecretBytes() = default;
  // Copies the bytes and wipes the source.
  explicit SecretBytes(std::span<std::uint8_t, n> wiped_source) {
    std::copy(wiped_source.begin(), wiped_source.end(), bytes_.begin());
    sodium_memzero(wiped_source.data(), n);
  }
  SecretBytes(SecretBytes&& other) noexcept
      : SecretBytes(std::span<std::uint8_t, n>(other.bytes_)) {}
  SecretBytes& operator=(SecretBytes&& other) noexcept {
    if (this != &other) {
      bytes_ = other.bytes_;
      sodium_memzero(other.bytes_.data(), n);
    }
    return *this;
  }
  SecretBytes(const SecretBytes&) = delete;
  SecretBytes& operator=(const SecretBytes&) = delete;
  ~SecretBytes() { sodium_memzero(bytes_.data(), n); }

  const ByteArray<n>& expose() const { return bytes_; }
  std::span<std::uint8_t, n> writable() { return bytes_; }

 private:
  ByteArray<n> bytes_{};
};

}  // namespace quorate
