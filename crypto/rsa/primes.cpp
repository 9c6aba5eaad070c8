#include "crypto/rsa/primes.h"

#include "crypto/rsa/scratch.h"
#include "crypto/rsa/small_primes.h"

namespace quorate::rsa {

namespace {

// We search for primes ourselves because `BN_generate_prime_ex()` cannot use our `Entropy`. It also
// sieves with only a few hundred primes, which leaves three times as many candidates to test.
constexpr std::uint32_t sieve_limit = 1U << 20;
constexpr std::size_t window = 1U << 18;

// Marks each i for which p = start + 4i is 0 or 1 modulo a small prime. That prime then divides p
// or (p - 1) / 2, so p is not a safe prime.
void sieve(const SecretInteger& start, std::span<std::uint8_t> is_out) {
  static const std::vector<std::uint32_t> primes = odd_primes_below(sieve_limit);
  for (const std::uint64_t prime : primes) {
    const std::uint64_t half = (prime + 1) / 2;
    const std::uint64_t to_zero = prime - BN_mod_word(start.expose(), prime);
    for (const std::uint64_t distance : {to_zero, to_zero + 1}) {
      for (std::uint64_t i = distance * half * half % prime; i < is_out.size(); i += prime)
        is_out[i] = 1;
    }
  }
}

// Only (p - 1) / 2 needs a full primality test. If it is prime, Fermat's test to base 2 proves that
// p is prime too (Pocklington's criterion).
bool is_safe_prime(const SecretInteger& candidate) {
  const auto context = scratch();
  SecretInteger power;
  SecretInteger half;
  QUORATE_INVARIANT(BN_mod_exp_mont_consttime(power.writable(), Integer(2).get(),
                                              candidate.expose(), candidate.expose(), context.get(),
                                              nullptr) == 1 &&
                    BN_rshift1(half.writable(), candidate.expose()) == 1);
  // OpenSSL draws the Miller-Rabin bases from its own generator. The search stays reproducible,
  // because the bases affect the result only with negligible probability.
  return BN_is_word(power.expose(), 2) == 1 &&
         BN_check_prime(half.expose(), context.get(), nullptr) == 1;
}

}  // namespace

bool is_modulus_bits(std::size_t bits) { return bits == 2048 || bits == 3072 || bits == 4096; }

SecretInteger find_safe_prime(std::size_t bits, Entropy& entropy,
                              const std::function<void()>& tried) {
  const int top = static_cast<int>(bits) - 1;
  while (true) {
    SecretInteger candidate = SecretInteger::draw(bits, entropy);
    // The low bits make p and (p - 1) / 2 odd. The top bits give the modulus its full length.
    for (const int bit : {0, 1, top - 1, top})
      QUORATE_INVARIANT(BN_set_bit(candidate.writable(), bit) == 1);
    ScratchBytes marks(window);
    sieve(candidate, marks.expose());
    for (const std::uint8_t is_out : marks.expose()) {
      if (is_out == 0 && candidate.bits() == bits) {
        tried();
        if (is_safe_prime(candidate)) return candidate;
      }
      QUORATE_INVARIANT(BN_add_word(candidate.writable(), 4) == 1);
    }
  }
}

}  // namespace quorate::rsa
