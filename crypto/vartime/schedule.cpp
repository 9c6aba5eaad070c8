#include "crypto/vartime/schedule.h"

#include "crypto/base/invariant.h"

namespace quorate::vartime {

namespace {

// Recodes `scalar` in windowed non-adjacent form, with odd digits of magnitude below 2 *
// `multiples`. Calls `on_digit(bit position, |digit| / 2, digit < 0)` for each nonzero digit.
template <typename Take>
void each_digit(const ByteArray<32>& scalar, std::size_t multiples, Take on_digit) {
  QUORATE_INVARIANT(scalar[31] < 0x20);
  const Element number = number_in(scalar);
  const auto bits_at = [&](unsigned at) {
    const std::uint64_t above = at < 192 ? number.limb[at / 64 + 1] << 1 << (63 - at % 64) : 0;
    return number.limb[at / 64] >> at % 64 | above;
  };
  const std::uint64_t window = 4 * multiples;
  std::uint64_t carry = 0;
  for (unsigned at = 0; at < 256;) {
    // Skip the bits that yield zero digits: zeros normally, but ones while a carry is pending.
    const std::uint64_t differing = bits_at(at) ^ (0 - carry);
    at += static_cast<unsigned>(std::countr_zero(differing));
    if (differing == 0) continue;
    const std::uint64_t digit = (bits_at(at) & (window - 1)) + carry;
    carry = digit > window / 2 ? 1 : 0;
    on_digit(at, ((digit ^ (0 - carry)) & (window - 1)) / 2, carry != 0);
    at += static_cast<unsigned>(std::countr_zero(window));
  }
}

}  // namespace

[[gnu::flatten]] void Schedule::add(const ByteArray<32>& scalar,
                                    std::span<const Addend> multiples) {
  each_digit(scalar, multiples.size(), [&](unsigned at, std::size_t which, bool is_negative) {
    steps.emplace_back() = {&multiples[which], first[at], is_negative, false};
    first[at] = static_cast<std::uint32_t>(steps.size() - 1);
  });
}

[[gnu::flatten]] void Schedule::add(const ByteArray<32>& scalar, const Table& table) {
  const int stride_bits = std::countr_zero(table.stride);
  each_digit(scalar, table.multiples, [&](unsigned at, std::size_t which, bool is_negative) {
    const Addend& addend = table.rows[(at >> stride_bits) * table.multiples + which];
    __builtin_prefetch(&addend.sum);
    __builtin_prefetch(&addend.t);
    std::uint32_t& first_here = first[at & (table.stride - 1)];
    steps.emplace_back() = {&addend, first_here, is_negative, true};
    first_here = static_cast<std::uint32_t>(steps.size() - 1);
  });
}

}  // namespace quorate::vartime
