// An open file of the operating system, closed once.

#pragma once

#include <string>
#include <utility>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate {

class OpenFile {
 public:
  // What open() and its like returned: below 0 there is none.
  explicit OpenFile(int number = -1) : number_(number) {}
  OpenFile(OpenFile&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  OpenFile& operator=(OpenFile&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  OpenFile(const OpenFile&) = delete;
  OpenFile& operator=(const OpenFile&) = delete;
  ~OpenFile() { close_now(); }

  int number() const { return number_; }
  void close_now();

 private:
  int number_;
};

// `io`, with errno in words: "can't read FILE: Permission denied".
tl::unexpected<Error> cannot(std::string_view verb, const std::string& file);

// To its end, which may be a pipe's. Fails with `io`, also where the file did not open, and with
// `too_large` as soon as more than `limit` bytes have come. The message has `name`.
[[nodiscard]] Result<std::string> read_all(const OpenFile& file, const std::string& name,
                                           std::size_t limit);

// Goes on after signals and short writes. Where it fails, errno says why.
[[nodiscard]] bool write_all(int file, ByteView bytes);

}  // namespace quorate
