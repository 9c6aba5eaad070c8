// The curve of Ed25519 for public data: time, branches and addresses depend on every input. libsodium has no
// call for a sum of products, and decodes, checks and encodes at each step.

#pragma once

#include <memory>
#include <optional>

#include "crypto/vartime/element.h"

namespace quorate::vartime {

using Encoding = ByteArray<32>;  // RFC 8032 section 5.1.2

// A point of the curve, with the square root that decoding has taken.
struct Decoded {
  Encoding encoding;
  ByteArray<32> x;
};

// Multiples of a point that stays: with them a product takes 32 doublings (8 KiB) or 16 (32 KiB), and not 253.
struct Table;
enum class TableSize { small, large };

struct Term {
  ByteArray<32> scalar;  // little-endian, below 2^253
  Decoded point;
  const Table* table = nullptr;  // of that point
};

class Curve {
 public:
  virtual ~Curve() = default;

  // None where the encoding is not canonical, or not on the curve.
  virtual std::optional<Decoded> decode(const Encoding& encoding) const = 0;
  // Fills in each x. False unless all are canonical and of order L. Four are hardly dearer than one.
  virtual bool decode_prime_order(std::span<Decoded> points) const = 0;
  // The same at a third of the cost, for points that are known to be of order L. False where one has no x.
  virtual bool find_each_x(std::span<Decoded> points) const = 0;
  virtual bool has_small_order(const Decoded& point) const = 0;
  virtual std::shared_ptr<const Table> table_of(const Decoded& point, TableSize size) const = 0;
  // Right for points of any order.
  virtual Decoded sum(std::span<const Term> terms) const = 0;

  // a + b, a - b, a·b, a², a^((p-5)/8): for tests, since no point that anybody can find takes the rare carries.
  virtual std::array<Element, 5> field_operations(const Element& a, const Element& b) const = 0;
};

const Curve& portable_curve();
// By BMI2, ADX and AVX2, where the processor has them; else the portable one.
const Curve& fastest_curve();
bool has_x86_64_extensions();

}  // namespace quorate::vartime
