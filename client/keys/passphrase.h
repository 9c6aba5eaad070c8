// Where the passphrase of a key comes from. Blanks in it and around it count; it may be empty.

#pragma once

#include <sodium/utils.h>

#include <filesystem>
#include <span>
#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/invariant.h"
#include "crypto/base/result.h"

namespace quorate::keys {

// Secret bytes whose number is not known beforehand: a passphrase, the content of a key file.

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

// The first line, without a byte-order mark or line end. The file may be a pipe. `io`, `usage`.
Result<Wiped> passphrase_in(const std::filesystem::path& file);

// From the controlling terminal, without echo. Ctrl-C raises SIGINT once the echo is back.
// `usage` where there is no terminal, or no answer.
Result<Wiped> prompt_passphrase(const std::string& prompt);

}  // namespace quorate::keys
