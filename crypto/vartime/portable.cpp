// Field arithmetic for any 64-bit processor. Reduction uses the identity 2^256 = 38 (mod p).

#include "crypto/vartime/formulas.h"

namespace quorate::vartime {

namespace {

struct PortableField {
  __extension__ using Wide = unsigned __int128;

  static std::uint64_t take_limb(Wide& sum) {
    const auto low = static_cast<std::uint64_t>(sum);
    sum >>= 64;
    return low;
  }

  // Reduces low + high·2^256 to 256 bits, for a small `high`.
  static Element folded(Element low, Wide high) {
    if (add_small(low, 38 * take_limb(high))) low.limb[0] += 38;
    return low;
  }

  static Element add(const Element& a, const Element& b) {
    Element out{};
    Wide sum = 0;
#pragma GCC unroll 4
    for (int i = 0; i < 4; ++i) out.limb[i] = take_limb(sum += Wide{a.limb[i]} + b.limb[i]);
    return folded(out, sum);
  }

  // Avoids borrows by computing a - b + 4p, as a + (2^256 - 1 - b) + (2^256 - 75).
  static Element sub(const Element& a, const Element& b) {
    Element out{};
    Wide sum = 0;
#pragma GCC unroll 4
    for (int i = 0; i < 4; ++i)
      out.limb[i] =
          take_limb(sum += Wide{a.limb[i]} + ~b.limb[i] + (UINT64_MAX - (i == 0 ? 74 : 0)));
    return folded(out, sum);
  }

  static Element mul(const Element& a, const Element& b) {
    std::uint64_t product[8] = {};
    Wide sum = 0;
#pragma GCC unroll 4
    for (int i = 0; i < 4; ++i) {
#pragma GCC unroll 4
      for (int k = 0; k < 4; ++k)
        product[i + k] = take_limb(sum += Wide{a.limb[i]} * b.limb[k] + product[i + k]);
      product[i + 4] = take_limb(sum);
    }
    Element out{};
#pragma GCC unroll 4
    for (int i = 0; i < 4; ++i)
      out.limb[i] = take_limb(sum += Wide{product[i + 4]} * 38 + product[i]);
    return folded(out, sum);
  }

  static Element square(const Element& a) { return mul(a, a); }
};

}  // namespace

const Curve& portable_curve() {
  static const Formulas<PortableField> curve;
  return curve;
}

}  // namespace quorate::vartime
