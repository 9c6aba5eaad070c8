// The operating system's random generator. Programs create it and pass it to their cores.

#pragma once

#include "crypto/base/entropy.h"

namespace quorate {

class SystemEntropy final : public Entropy {
 public:
  void fill(std::span<std::uint8_t> out) override;
};

}  // namespace quorate
