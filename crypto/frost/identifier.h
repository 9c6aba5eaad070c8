#pragma once

#include <compare>
#include <cstdint>

#include "crypto/base/result.h"

namespace quorate::frost {

// A participant's index: the x coordinate of its share on the sharing polynomial. It is never zero,
// because the value at zero is the root's private key.
class Identifier {
 public:
  // Fails with `unknown_participant` unless `number` is in 1..65535.
  static Result<Identifier> make(std::uint32_t number);

  std::uint16_t number() const { return number_; }
  friend auto operator<=>(Identifier, Identifier) = default;

 private:
  explicit Identifier(std::uint16_t number) : number_(number) {}
  std::uint16_t number_;
};

// Fails with `threshold_invalid` unless 2 <= threshold <= members <= 64. A threshold of 1 would
// give each member the whole key.
Status check_sizes(std::size_t threshold, std::size_t members);

// Identifies one generation of a root's shares, and increases with each refresh or reshare. Shares
// of different epochs cannot be combined.
enum class Epoch : std::uint64_t {};

}  // namespace quorate::frost
