// Elements of the prime-order subgroup of Ed25519, without the identity: nothing else parses.

#pragma once

#include <cstring>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/scalar.h"

namespace quorate::ed25519 {

class Point {
 public:
  // RFC 9591 section 6.1, DeserializeElement. Refuses with `malformed`: non-canonical encodings,
  // points off the curve, the identity, and points outside the prime-order subgroup.
  static Result<Point> parse(ByteView encoded);
  // The same for several, all or none, in half of the time.
  static Result<std::vector<Point>> parse_all(std::span<const ByteView> encoded);
  // scalar·B in constant time. The scalar is not zero: SecretScalar::draw() never gives zero, and
  // whoever computes one checks is_zero() first.
  static Point base_times(const SecretScalar& scalar);
  // A PublicSum must decode each point that base_times() made. This does it beforehand, for several in
  // half of the time.
  static void prepare_for_sums(std::span<Point> points);

  const ByteArray<32>& bytes() const { return bytes_; }

  friend bool operator==(const Point& a, const Point& b) { return a.bytes_ == b.bytes_; }
  // By encoding, for ordered maps.
  friend std::strong_ordering operator<=>(const Point& a, const Point& b) {
    return std::memcmp(a.bytes_.data(), b.bytes_.data(), 32) <=> 0;
  }

 private:
  friend class PublicSum;
  Point() = default;
  ByteArray<32> bytes_{};
  ByteArray<32> x_{};  // so that it is decoded once; zeros where base_times() made it
};

}  // namespace quorate::ed25519
