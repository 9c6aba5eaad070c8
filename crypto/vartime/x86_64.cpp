// Field arithmetic with BMI2 and ADX. It is in assembly because compilers do not generate ADX's two
// interleaved carry chains. Reduction uses the identity 2^256 = 38 (mod p).

#include "crypto/vartime/formulas.h"
#include "crypto/vartime/x86_64_lanes.h"

namespace quorate::vartime {

#if defined(__x86_64__)

namespace {

// clang-format off
// Adds the low half of rdx·FACTOR to A, and the high half to B.
#define ADD_PRODUCT(FACTOR, A, B) \
  "mulx " FACTOR ", %[lo], %[hi]; adox %[lo], %[" #A "]; adcx %[hi], %[" #B "];"
// Adds rdx times the four limbs F0..F3 to A..D, and stores the overflow limb in E.
#define ADD_ROW(F0, F1, F2, F3, A, B, C, D, E) \
  ADD_PRODUCT(F0, A, B) ADD_PRODUCT(F1, B, C) ADD_PRODUCT(F2, C, D) \
  "mulx " F3 ", %[lo], %[hi]; adox %[lo], %[" #D "]; mov $0, %k[" #E "]; adcx %[" #E "], %[hi]; adox %[hi], %[" #E "];"
#define ROW(AT, A, B, C, D, E) \
  "mov " #AT "(%[a]), %%rdx; xor %k[lo], %k[lo];" ADD_ROW("(%[b])", "8(%[b])", "16(%[b])", "24(%[b])", A, B, C, D, E)
// Adds a small number to r0..r3, or subtracts it. A branch handles the rare carry out of r0.
#define FOLD(OP, OP_WITH_CARRY, SMALL) \
  OP " %[" #SMALL "], %[r0]; jnc 1f;" \
  OP_WITH_CARRY " $0, %[r1];" OP_WITH_CARRY " $0, %[r2];" OP_WITH_CARRY " $0, %[r3]; jnc 1f;" OP " $38, %[r0]; 1:"
#define REDUCE \
  "mov $38, %%edx; xor %k[lo], %k[lo];" ADD_ROW("%[r4]", "%[r5]", "%[r6]", "%[r7]", r0, r1, r2, r3, r4) \
  "imul %%rdx, %[r4];" FOLD("add", "adc", r4)
#define PRODUCT_REGISTERS \
  [r0] "=&r"(r0), [r1] "=&r"(r1), [r2] "=&r"(r2), [r3] "=&r"(r3), [r4] "=&r"(r4), [r5] "=&r"(r5), [r6] "=&r"(r6), \
  [r7] "=&r"(r7), [lo] "=&r"(lo), [hi] "=&r"(hi)
// Doubles A and B, and adds the square of a limb.
#define DIAGONAL(AT, A, B) \
  "mov " #AT "(%[a]), %%rdx; mulx %%rdx, %[lo], %[hi];" \
  "adcx %[" #A "], %[" #A "]; adox %[lo], %[" #A "]; adcx %[" #B "], %[" #B "]; adox %[hi], %[" #B "];"
#define LIMB_BY_LIMB(OP, OP_WITH_CARRY) \
  std::uint64_t r0 = a.limb[0], r1 = a.limb[1], r2 = a.limb[2], r3 = a.limb[3], over; \
  asm(OP " %[b0], %[r0];" OP_WITH_CARRY " %[b1], %[r1];" OP_WITH_CARRY " %[b2], %[r2];" OP_WITH_CARRY " %[b3], %[r3];" \
      "sbb %k[over], %k[over]; and $38, %k[over];" FOLD(OP, OP_WITH_CARRY, over) \
      : [r0] "+&r"(r0), [r1] "+&r"(r1), [r2] "+&r"(r2), [r3] "+&r"(r3), [over] "=r"(over) \
      : [b0] "rm"(b.limb[0]), [b1] "rm"(b.limb[1]), [b2] "rm"(b.limb[2]), [b3] "rm"(b.limb[3]) : "cc"); \
  return {{r0, r1, r2, r3}}

struct AdxField {
  [[gnu::always_inline]] static Element add(const Element& a, const Element& b) { LIMB_BY_LIMB("add", "adc"); }
  [[gnu::always_inline]] static Element sub(const Element& a, const Element& b) { LIMB_BY_LIMB("sub", "sbb"); }

  [[gnu::always_inline]] static Element mul(const Element& a, const Element& b) {
    std::uint64_t r0, r1, r2, r3, r4, r5, r6, r7, lo, hi;
    asm("mov (%[a]), %%rdx; mulx (%[b]), %[r0], %[r1];"
        "mulx 8(%[b]), %[lo], %[r2]; add %[lo], %[r1];"
        "mulx 16(%[b]), %[lo], %[r3]; adc %[lo], %[r2];"
        "mulx 24(%[b]), %[lo], %[r4]; adc %[lo], %[r3]; adc $0, %[r4];"
        ROW(8, r1, r2, r3, r4, r5) ROW(16, r2, r3, r4, r5, r6) ROW(24, r3, r4, r5, r6, r7) REDUCE
        : PRODUCT_REGISTERS : [a] "r"(&a), [b] "r"(&b), "m"(a), "m"(b) : "rdx", "cc");
    return {{r0, r1, r2, r3}};
  }

  [[gnu::always_inline]] static Element square(const Element& a) {
    std::uint64_t r0, r1, r2, r3, r4, r5, r6, r7, lo, hi;
    // Sum the six products of distinct limbs first. Then double the sum and add the squares.
    asm("mov (%[a]), %%rdx; xor %k[r7], %k[r7]; mulx 8(%[a]), %[r1], %[r2];"
        "mulx 16(%[a]), %[lo], %[r3]; adcx %[lo], %[r2];"
        "mulx 24(%[a]), %[lo], %[r4]; adcx %[lo], %[r3];"
        "mov 8(%[a]), %%rdx;" ADD_PRODUCT("16(%[a])", r3, r4)
        "mov 24(%[a]), %%rdx; mulx 8(%[a]), %[lo], %[r5]; adox %[lo], %[r4]; adcx %[r7], %[r5];"
        "mulx 16(%[a]), %[lo], %[r6]; adox %[lo], %[r5]; adox %[r7], %[r6];"
        "mov (%[a]), %%rdx; xor %k[lo], %k[lo]; mulx %%rdx, %[r0], %[hi]; adcx %[r1], %[r1]; adox %[hi], %[r1];"
        DIAGONAL(8, r2, r3) DIAGONAL(16, r4, r5) DIAGONAL(24, r6, r7) REDUCE
        : PRODUCT_REGISTERS : [a] "r"(&a), "m"(a) : "rdx", "cc");
    return {{r0, r1, r2, r3}};
  }
  // clang-format on

  static std::size_t root_powers(std::span<Element> elements) {
    return root_powers_in_lanes(elements);
  }
};

}  // namespace

const Curve& fastest_curve() {
  static const Formulas<AdxField> with_extensions;
  static const Curve& chosen = has_x86_64_extensions() ? with_extensions : portable_curve();
  return chosen;
}

#else

const Curve& fastest_curve() { return portable_curve(); }

#endif

}  // namespace quorate::vartime
