#include "crypto/vartime/x86_64_lanes.h"

#if defined(__x86_64__)

#include <algorithm>

#include "crypto/vartime/power.h"

namespace quorate::vartime {
namespace {

// `Four` holds four field elements, one per AVX2 lane. A lane multiplies only 32-bit operands, so
// an element has ten limbs of alternately 26 and 25 bits.
//
// Between operations, a limb exceeds its nominal range by at most 2^18. Hence 19 times any limb,
// and 38 times an odd-numbered limb, fit in 32 bits, and sums of products stay below 2^61.
using Lanes = std::uint64_t __attribute__((vector_size(32)));
struct alignas(32) Four {
  Lanes limb[10];
};

constexpr int start_of(int limb) { return (51 * limb + 1) / 2; }
constexpr int width_of(int limb) { return 26 - limb % 2; }
constexpr std::uint64_t mask_of(int limb) { return (std::uint64_t{1} << width_of(limb)) - 1; }

// Multiplies the low 32 bits of each lane. It uses assembly because compilers turn the intrinsic
// into a full 64-bit multiplication, or schedule all products before all sums.
[[gnu::target("avx2"), gnu::always_inline]] inline Lanes product(Lanes a, const Lanes& b) {
  Lanes out;
  asm("vpmuludq %2, %1, %0" : "=x"(out) : "x"(a), "xm"(b));
  return out;
}

[[gnu::target("avx2"), gnu::always_inline]] inline void accumulate(Lanes& sum, Lanes more) {
  sum += more;
  asm("" : "+x"(sum));
}

[[gnu::target("avx2"), gnu::always_inline]] inline void carry(Four& a) {
  // Interleave two carry chains, which start at limbs 0 and 5.
#pragma GCC unroll 12
  for (int step = 0; step < 12; ++step) {
    const int i = (step / 2 + step % 2 * 5) % 10;
    const Lanes over = a.limb[i] >> width_of(i);
    a.limb[i] &= mask_of(i);
    a.limb[(i + 1) % 10] += i == 9 ? over + over + over + (over << 4) : over;
  }
}

// Sets `a` to a·b. The mixed radix requires doubling the product of two odd-numbered limbs. Terms
// from 2^255 up wrap around with a factor of 19, since 2^255 = 19 (mod p).
template <bool is_square>
[[gnu::target("avx2"), gnu::always_inline]] inline void multiply(Four& a, const Four& b) {
  Four beyond;
#pragma GCC unroll 10
  for (int k = 0; k < 10; ++k) beyond.limb[k] = product(b.limb[k], Lanes{19, 19, 19, 19});
  Four out{};
#pragma GCC unroll 10
  for (int i = 0; i < 10; ++i) {
    const Lanes twice = a.limb[i] + a.limb[i];
#pragma GCC unroll 10
    for (int k = 0; k < 10; ++k) {
      if (is_square && k < i) continue;
      const int doublings = (i & k & 1) + (is_square && k != i ? 1 : 0);
      const Lanes factor = doublings == 0 ? a.limb[i] : doublings == 1 ? twice : twice + twice;
      accumulate(out.limb[(i + k) % 10], product(factor, i + k < 10 ? b.limb[k] : beyond.limb[k]));
    }
  }
  carry(out);
#pragma GCC unroll 10
  for (int i = 0; i < 10; ++i) a.limb[i] = out.limb[i];
}

// Returns a^(2^squarings)·b in every lane. With several vectors, the processor can overlap the
// carries of one with the multiplications of the next.
template <std::size_t n>
[[gnu::target("avx2")]] std::array<Four, n> squares_times_in_lanes(const std::array<Four, n>& a,
                                                                   int squarings,
                                                                   const std::array<Four, n>& b) {
  std::array<Four, n> raised = a;
  for (int i = 0; i < squarings; ++i) {
    for (Four& four : raised) multiply<true>(four, four);
  }
  for (std::size_t i = 0; i < n; ++i) multiply<false>(raised[i], b[i]);
  return raised;
}

// Applies `root_power()` in place to the first 4·n elements at most, and returns their count.
template <std::size_t n>
std::size_t raise(std::span<Element> elements) {
  __extension__ using Wide = unsigned __int128;
  const std::size_t count = std::min<std::size_t>(elements.size(), 4 * n);
  std::array<Four, n> all{};
  for (std::size_t lane = 0; lane < count; ++lane) {
    const Element a = number_in(canonical(elements[lane]));
#pragma GCC unroll 10
    for (int i = 0; i < 10; ++i) {
      const int word = start_of(i) / 64;
      const Wide both = Wide{word < 3 ? a.limb[word + 1] : 0} << 64 | a.limb[word];
      all[lane / 4].limb[i][lane % 4] =
          static_cast<std::uint64_t>(both >> start_of(i) % 64) & mask_of(i);
    }
  }
  all = root_power(all, squares_times_in_lanes<n>);
  for (std::size_t lane = 0; lane < count; ++lane) {
    Wide sum = 0;
#pragma GCC unroll 10
    for (int i = 0; i < 10; ++i) {
      const int word = start_of(i) / 64;
      sum += Wide{all[lane / 4].limb[i][lane % 4]} << start_of(i) % 64;
      elements[lane].limb[word] = static_cast<std::uint64_t>(sum);
      if (start_of(i + 1) / 64 > word) sum >>= 64;
    }
  }
  return count;
}

}  // namespace

std::size_t root_powers_in_lanes(std::span<Element> elements) {
  const std::size_t vectors = (elements.size() + 3) / 4;
  return vectors == 1 ? raise<1>(elements) : vectors == 3 ? raise<3>(elements) : raise<2>(elements);
}

}  // namespace quorate::vartime

#endif
