// A validated Ed25519 group element. Every `Point` is in the prime-order subgroup and is not the
// identity, so code that receives one needs no further checks against small-subgroup attacks.

#pragma once

#include <cstring>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/scalar.h"

namespace quorate::ed25519 {

class Point {
 public:
  // Implements DeserializeElement of RFC 9591 section 6.1. Fails with `malformed` for a
  // non-canonical encoding, a point off the curve, the identity, or a point outside the subgroup.
  static Result<Point> parse(ByteView encoded);
  // Parses several points in about half the time of separate calls. Fails if any is invalid.
  static Result<std::vector<Point>> parse_all(std::span<const ByteView> encoded);
  // Computes scalar·B in constant time, where B is the base point. Aborts if the scalar is zero.
  // `SecretScalar::draw()` never returns zero, but a computed scalar needs an `is_zero()` check.
  static Point base_times(const SecretScalar& scalar);
  // Caches the x coordinates of points from `base_times()`, which `PublicSum` would otherwise
  // recover one at a time. Doing it for several points at once takes about half as long.
  static void prepare_for_sums(std::span<Point> points);

  const ByteArray<32>& bytes() const { return bytes_; }

  friend bool operator==(const Point& a, const Point& b) { return a.bytes_ == b.bytes_; }
  // Orders points by their encoding, for use in ordered maps.
  friend std::strong_ordering operator<=>(const Point& a, const Point& b) {
    return std::memcmp(a.bytes_.data(), b.bytes_.data(), 32) <=> 0;
  }

 private:
  friend class PublicSum;
  Point() = default;
  ByteArray<32> bytes_{};
  ByteArray<32> x_{};  // cached x coordinate; zeros if not yet computed
};

}  // namespace quorate::ed25519
