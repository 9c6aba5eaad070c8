// Secret bytes whose number is not known beforehand: a passphrase, the content of a key file.

#pragma once

#include <span>
#include <string_view>

#include <sodium/utils.h>

#include "crypto/base/bytes.h"
#include "crypto/base/invariant.h"

namespace quorate::key_file {

// Wiped when it dies. It never grows, which would leave a copy behind.
class Wiped {
 public:
  explicit Wiped(std::size_t size) : bytes_(size + 1), size_(size) {}
  explicit Wiped(std::string_view text) : Wiped(text.size()) {
    QUORATE_INVARIANT(bytes_.size() > size_);
    text.copy(reinterpret_cast<char*>(bytes_.data()), size_);
  }
  Wiped(Wiped&&) noexcept = default;
  Wiped& operator=(Wiped&&) = delete;
  Wiped(const Wiped&) = delete;
  Wiped& operator=(const Wiped&) = delete;
  ~Wiped() {
    if (!bytes_.empty()) sodium_memzero(bytes_.data(), bytes_.size());
  }

  ByteView expose() const { return {bytes_.data(), size_}; }
  // A NUL stands behind it, for C libraries.
  std::string_view expose_text() const { return text_of(expose()); }
  std::span<std::uint8_t> writable() { return {bytes_.data(), size_}; }
  std::size_t size() const { return size_; }
  void shorten(std::size_t size) {
    QUORATE_INVARIANT(size <= size_);
    size_ = size;
    bytes_[size] = 0;
  }

 private:
  Bytes bytes_;
  std::size_t size_;
};

}  // namespace quorate::key_file
