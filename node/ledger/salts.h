// The salts of one transaction's leaves and veils, drawn with one call of the operating system's
// instead of three for each verdict. Never for keys or nonces: what is drawn waits in plain memory.

#pragma once

#include <algorithm>

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"

namespace quorate::ledger {

class Salts final : public Entropy {
 public:
  // `source` outlives the salts.
  explicit Salts(Entropy& source) : source_(source) {}

  void fill(std::span<std::uint8_t> out) override {
    if (drawn_.size() < out.size()) {
      // Batches that follow each other are alike, and one that is larger doubles its draws.
      drawn_.resize(
          std::max(out.size(), std::clamp(2 * std::max(used_, used_before_), least, most)));
      source_.fill(drawn_);
    }
    const std::size_t left = drawn_.size() - out.size();
    std::ranges::copy(ByteView(drawn_).subspan(left), out.begin());
    drawn_.resize(left);
    used_ += out.size();
  }

  // At the end of a transaction, so that two runs from one image of memory share no salts.
  void forget() {
    drawn_.clear();
    if (used_ > 0) used_before_ = used_;
    used_ = 0;
  }

 private:
  static constexpr std::size_t least = 128;
  static constexpr std::size_t most = 4096;

  Entropy& source_;
  Bytes drawn_;
  std::size_t used_ = 0;
  std::size_t used_before_ = 0;
};

}  // namespace quorate::ledger
