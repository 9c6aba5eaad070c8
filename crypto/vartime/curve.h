// Fast Ed25519 curve arithmetic for public data. It exists because libsodium has no multi-scalar
// multiplication, and decodes, validates and encodes its points in every operation.
//
// Never pass a secret to this module: its timing, branches and memory accesses depend on every
// input. In the comments, p is the field prime 2^255 - 19 and L is the order of the base point.

#pragma once

#include <memory>
#include <optional>

#include "crypto/vartime/element.h"

namespace quorate::vartime {

using Encoding = ByteArray<32>;  // RFC 8032 section 5.1.2

// A curve point with its x coordinate cached, since recovering x takes a square root. The sign bit
// of `encoding` overrides the sign of `x`.
struct Decoded {
  Encoding encoding;
  ByteArray<32> x;
};

// Precomputed multiples of a frequently used point. They cut a scalar multiplication from 253
// doublings to 32 (small table, 8 KiB) or 16 (large table, 32 KiB).
struct Table;
enum class TableSize { small, large };

// One product scalar·point in a sum.
struct Term {
  ByteArray<32> scalar;  // little-endian, below 2^253
  Decoded point;
  const Table* table = nullptr;  // optional; must have been built from `point`
};

class Curve {
 public:
  virtual ~Curve() = default;

  // Decodes a point of any order. Returns nullopt if it is not canonical or not on the curve.
  virtual std::optional<Decoded> decode(const Encoding& encoding) const = 0;
  // Fills in each point's `x` from its `encoding`. Returns false unless all points are canonical
  // and have order L. With AVX2, four points cost little more than one.
  virtual bool decode_prime_order(std::span<Decoded> points) const = 0;
  // Fills in each `x` at a third of that cost, for points already known to be canonical and of
  // order L. Returns false if a point has no nonzero x.
  virtual bool find_each_x(std::span<Decoded> points) const = 0;
  // Returns true if the point's order divides the cofactor 8.
  virtual bool has_small_order(const Decoded& point) const = 0;
  virtual std::shared_ptr<const Table> table_of(const Decoded& point, TableSize size) const = 0;
  // Returns the sum of the terms. The result is correct for points of any order.
  virtual Decoded sum(std::span<const Term> terms) const = 0;

  // Returns a + b, a - b, a·b, a² and a^((p-5)/8). Tests need this direct access to the field,
  // because it is infeasible to find points that exercise the rare carry paths.
  virtual std::array<Element, 5> field_operations(const Element& a, const Element& b) const = 0;
};

const Curve& portable_curve();
// Returns the implementation for BMI2, ADX and AVX2 if the processor has all three, and the
// portable implementation otherwise.
const Curve& fastest_curve();
bool has_x86_64_extensions();

}  // namespace quorate::vartime
