#pragma once

#include <cstdint>
#include <span>

namespace quorate {

// The interface through which library code obtains randomness. Injecting it makes runs
// reproducible: production uses the operating system's generator, the simulator a seeded stream,
// and known-answer tests fixed bytes.
class Entropy {
 public:
  virtual ~Entropy() = default;
  virtual void fill(std::span<std::uint8_t> out) = 0;
};

}  // namespace quorate
