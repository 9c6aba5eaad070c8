#include "crypto/rsa/partial.h"

#include <bit>

#include "crypto/base/probe.h"
#include "crypto/rsa/interpolation.h"
#include "crypto/rsa/scratch.h"

namespace quorate::rsa {

namespace {

// Returns 2·D. The fault checks deliberately call this once for each side of their equation,
// because a corrupted value that both sides shared would go undetected.
Integer twice_delta(const Sharing& sharing) {
  return Integer(2) * factorial(sharing.verification_keys.size());
}

// Applies trial division and Fermat's test to base 2, which about one 64-bit composite in 10^9
// passes. `BN_check_prime()` would add a tenth to the time of a partial signature.
bool is_likely_prime(std::uint64_t odd) {
  for (const std::uint64_t small : {3U, 5U, 7U, 11U, 13U}) {
    if (odd % small == 0) return false;
  }
  __uint128_t power = 1;
  for (int bit = 63; bit >= 0; --bit) power = (power * power % odd << (odd >> bit & 1)) % odd;
  return power == 2;
}

// Draws the random 64-bit prime r for the fault check of `sign_partial()`.
Integer draw_check_prime(Entropy& entropy) {
  ByteArray<8> drawn;
  entropy.fill(drawn);
  // Start at an odd number whose top bits are 10, so that the upward search cannot overflow.
  std::uint64_t prime = std::bit_cast<std::uint64_t>(drawn) >> 2 | std::uint64_t{1} << 63 | 1;
  while (!is_likely_prime(prime)) prime += 2;
  return Integer(static_cast<std::int64_t>(prime / 2)) * Integer(2) + Integer(1);
}

// For smaller batches, the extra exponentiation of `sign_together()` costs more than the wider
// modulus of `sign_partial()`.
constexpr std::size_t min_batch_check_size = 3;

// Draws the random exponents of the batch check. They are odd, so that none is zero and a single
// negated partial is detected.
std::vector<std::uint32_t> draw_weights(std::size_t count, Entropy& entropy) {
  std::vector<std::uint32_t> weights(count);
  for (std::uint32_t& weight : weights) {
    ByteArray<4> drawn;
    entropy.fill(drawn);
    weight = std::bit_cast<std::uint32_t>(drawn) | 1U;
  }
  return weights;
}

// Computes the partial y_j of each message x_j, and checks them all with random weights r_j:
//
//   (v · (prod x_j^r_j)^(2·D))^s_i = v_i · prod y_j^r_j
//
// The share and the modulus enter both sides. Without v and v_i, the equation would hold even if
// they were corrupted.
std::optional<std::vector<Bytes>> sign_together(const Sharing& sharing, const Share& share,
                                                std::span<const Padded> messages,
                                                Entropy& entropy) {
  const Modulus modulus{Integer(sharing.modulus)};
  const Integer exponent = twice_delta(sharing);
  const std::vector<std::uint32_t> weights = draw_weights(messages.size(), entropy);
  std::vector<Integer> numbers;
  numbers.reserve(messages.size());
  for (const Padded& message : messages) numbers.push_back(message.number());
  // Compute the left side first, to detect a bit flip in a message that is waiting to be signed.
  const Integer expected = modulus.power(
      modulus.product(
          Integer(sharing.base),
          modulus.power(modulus.product_of_powers(numbers, weights), twice_delta(sharing))),
      share.secret);

  std::vector<Bytes> partials;
  partials.reserve(messages.size());
  for (const Padded& message : messages) {
    const Integer power = modulus.power(modulus.power(message.number(), exponent), share.secret);
    partials.push_back(power.bytes(modulus.size()));
    if (QUORATE_SOMETIMES("fault: custody computes wrongly")) partials.back().back() ^= 1U;
  }

  // Check the very bytes that are returned, so that a fault in encoding them is detected too.
  numbers.clear();
  for (const Bytes& partial : partials) numbers.emplace_back(ByteView(partial));
  const Integer key(sharing.verification_keys.at(share.holder - 1U));
  // Reject zero, because a zero on both sides would mask every other fault.
  if (expected == Integer() ||
      modulus.product(key, modulus.product_of_powers(numbers, weights)) != expected)
    return std::nullopt;
  return partials;
}

Powers as_powers(const Partials& partials) {
  Powers powers;
  for (const auto& [holder, partial] : partials) powers.emplace(holder, Integer(partial));
  return powers;
}

}  // namespace

std::optional<Bytes> sign_partial(const Sharing& sharing, const Share& share, const Padded& message,
                                  Entropy& entropy) {
  const Integer exponent = twice_delta(sharing);
  const Modulus small(draw_check_prime(entropy));
  // Compute the expected result modulo r first, so that a later bit flip in the share is detected.
  SecretInteger reduced;
  QUORATE_INVARIANT(BN_nnmod(reduced.writable(), share.secret.expose(),
                             (small.value() - Integer(1)).get(), scratch().get()) == 1);
  const Integer expected =
      small.power(small.power(message.number(), twice_delta(sharing)), reduced);

  // Work modulo N·r^8. OpenSSL's fast path needs a multiple of eight words, so the shorter modulus
  // N·r would take a third longer.
  Integer multiple = small.value();
  for (int i = 0; i < 3; ++i) multiple = multiple * multiple;
  const Integer modulus(sharing.modulus);
  const Modulus wide(modulus * multiple);
  Integer power = wide.power(wide.power(message.number(), exponent), share.secret);
  if (QUORATE_SOMETIMES("fault: custody computes wrongly")) power = power + Integer(1);
  Bytes partial = (power % modulus).bytes(sharing.modulus.size());
  // Rebuild the wide result from the returned bytes, so that the check covers the final reduction.
  if ((power / modulus * modulus + Integer(partial)) % small.value() != expected)
    return std::nullopt;
  return partial;
}

std::optional<std::vector<Bytes>> sign_partials(const Sharing& sharing, const Share& share,
                                                std::span<const Padded> messages,
                                                Entropy& entropy) {
  if (messages.size() >= min_batch_check_size)
    return sign_together(sharing, share, messages, entropy);
  std::vector<Bytes> partials;
  for (const Padded& message : messages) {
    std::optional<Bytes> partial = sign_partial(sharing, share, message, entropy);
    if (!partial) return std::nullopt;
    partials.push_back(*std::move(partial));
  }
  return partials;
}

Bytes partial_base(const Sharing& sharing, const Padded& message) {
  const Modulus modulus{Integer(sharing.modulus)};
  return modulus.power(message.number(), twice_delta(sharing)).bytes(modulus.size());
}

bool can_be_partial(const Sharing& sharing, ByteView partial) {
  return partial.size() == sharing.modulus.size() &&
         Modulus(Integer(sharing.modulus)).is_unit(Integer(partial));
}

bool is_same_partial(const Sharing& sharing, ByteView a, ByteView b) {
  return (Integer(a) - Integer(b)) * (Integer(a) + Integer(b)) % Integer(sharing.modulus) ==
         Integer();
}

Result<Bytes> combine(const Sharing& sharing, const Padded& message, const Partials& partials) {
  const std::size_t members = sharing.verification_keys.size();
  if (partials.size() != sharing.threshold || partials.begin()->first == 0 ||
      partials.rbegin()->first > members)
    return fail(Code::wrong_participants,
                "wrong set of RSA signers: a signature takes the partials of exactly " +
                    std::to_string(sharing.threshold) +
                    " members; this is a bug, please report it");
  const auto invalid = [] {
    return fail(Code::partial_invalid,
                "these partial signatures do not combine into a valid signature: at least one "
                "member sent a wrong one");
  };
  const Modulus modulus{Integer(sharing.modulus)};
  const Integer delta = factorial(members);
  const Integer& x = message.number();

  // Let w be the square of `root`, and E = 4·D²·K (`scaled`). Correct partials give w^e = x^E. The
  // signature is then w^a / x^b, where a·E - b·e = 1.
  const Fraction root = interpolate(modulus, as_powers(partials), 0, delta);
  const Integer scaled = Integer(4) * delta * delta * Integer(sharing.scale);
  if (!has_power(modulus, root, 2 * public_exponent, modulus.power(x, scaled))) return invalid();
  const Integer e(public_exponent);
  const Integer a = Modulus(e).power(scaled, Integer(-1));
  const std::optional<Integer> reciprocal = modulus.inverse(
      modulus.product(modulus.power(root.denominator, a + a), modulus.power(x, a * scaled / e)));
  if (!reciprocal) return invalid();
  const Integer signature = modulus.product(modulus.power(root.numerator, a + a), *reciprocal);
  if (modulus.power(signature, e) != x) return invalid();
  return signature.bytes(modulus.size());
}

bool follows_from(const Sharing& sharing, const Partials& partials, std::uint16_t holder,
                  ByteView partial) {
  const Modulus modulus{Integer(sharing.modulus)};
  const Fraction expected = interpolate(modulus, as_powers(partials), holder,
                                        factorial(sharing.verification_keys.size()));
  return has_power(modulus, expected, 2, modulus.power(Integer(partial), twice_delta(sharing)));
}

}  // namespace quorate::rsa
