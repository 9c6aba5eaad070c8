#pragma once

#include <algorithm>

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"
#include "crypto/base/invariant.h"

namespace quorate::primitives {

// The 64 bytes that the caller gave, in order. An RSA proof takes exactly those, and so do nonces,
// unless H3 of them is zero, which nobody can find.
class GivenBytes final : public Entropy {
 public:
  explicit GivenBytes(const ByteArray<64>& bytes) : bytes_(bytes) {}
  void fill(std::span<std::uint8_t> out) override {
    QUORATE_INVARIANT(out.size() <= bytes_.size() - used_);
    std::copy_n(bytes_.begin() + static_cast<std::ptrdiff_t>(used_), out.size(), out.begin());
    used_ += out.size();
  }

 private:
  ByteArray<64> bytes_;
  std::size_t used_ = 0;
};

}  // namespace quorate::primitives
