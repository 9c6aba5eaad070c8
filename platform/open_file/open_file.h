// An open file of the operating system, closed once.

#pragma once

#include <utility>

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

}  // namespace quorate
