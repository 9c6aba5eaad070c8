#include "crypto/rsa/private_key.h"

#include <algorithm>

#include "crypto/rsa/primes.h"
#include "crypto/rsa/scratch.h"
#include "crypto/rsa/small_primes.h"

namespace quorate::rsa {

namespace {

Unexpected<Error> unfit_key(const std::string& reason) {
  return fail(Code::key_not_allowed,
              "this RSA key " + reason + "; make a new root with `quorate root deal`");
}

Status check_key_bits(std::size_t bits) {
  if (is_modulus_bits(bits)) return Done{};
  return fail(Code::key_not_allowed,
              "an RSA root must have 2048, 3072 or 4096 bits, not " + std::to_string(bits));
}

SecretInteger secret_product(const SecretInteger& a, const SecretInteger& b) {
  SecretInteger out;
  QUORATE_INVARIANT(BN_mul(out.writable(), a.expose(), b.expose(), scratch().get()) == 1);
  return out;
}

// Returns (prime - 1) / 2 for an odd prime.
SecretInteger half_of(const SecretInteger& prime) {
  SecretInteger out;
  QUORATE_INVARIANT(BN_rshift1(out.writable(), prime.expose()) == 1);
  return out;
}

// Returns lcm(p - 1, q - 1).
SecretInteger carmichael(const SecretInteger& p, const SecretInteger& q) {
  const SecretInteger half_p = half_of(p);
  const SecretInteger half_q = half_of(q);
  SecretInteger common;
  SecretInteger out;
  QUORATE_INVARIANT(BN_gcd(common.writable(), half_p.expose(), half_q.expose(), scratch().get()) ==
                        1 &&
                    BN_div(out.writable(), nullptr, secret_product(half_p, half_q).expose(),
                           common.expose(), scratch().get()) == 1);
  return out.times_plus(Integer(2), {});
}

Result<SecretInteger> invert_exponent(const SecretInteger& order) {
  if (BN_mod_word(order.expose(), public_exponent) == 0)
    return unfit_key("has no private exponent");
  SecretInteger out;
  QUORATE_INVARIANT(BN_mod_inverse(out.writable(), Integer(public_exponent).get(), order.expose(),
                                   scratch().get()) != nullptr);
  return out;
}

// Returns true if the primes are so close that Fermat's method might factor their product. The
// bound is taken from FIPS 186.
bool are_close(const SecretInteger& p, const SecretInteger& q, std::size_t modulus_bits) {
  SecretInteger distance;
  QUORATE_INVARIANT(BN_sub(distance.writable(), p.expose(), q.expose()) == 1);
  return distance.bits() + 100 <= modulus_bits / 2;
}

// Detects keys from the generator with the ROCA flaw (CVE-2017-15361). Its moduli of 1984 bits or
// more are a power of 65537 modulo every prime up to 701.
bool has_roca_fingerprint(const Integer& modulus) {
  return std::ranges::all_of(odd_primes_below(702), [&](std::uint64_t prime) {
    const std::uint64_t wanted = modulus.remainder(prime);
    std::uint64_t power = public_exponent % prime;
    while (power != wanted && power != 1) power = power * public_exponent % prime;
    return power == wanted;
  });
}

}  // namespace

Result<PrivateKey> PrivateKey::generate(std::size_t bits, Entropy& entropy,
                                        const std::function<void(const Progress&)>& report) {
  QUORATE_CHECK(check_key_bits(bits));
  Progress progress{0, 0};
  const auto tried = [&] {
    ++progress.candidates;
    if (report) report(progress);
  };
  const SecretInteger p = find_safe_prime(bits / 2, entropy, tried);
  progress.primes = 1;
  SecretInteger q;
  do {
    q = find_safe_prime(bits / 2, entropy, tried);
  } while (are_close(p, q, bits));
  QUORATE_TRY(SecretInteger exponent, invert_exponent(secret_product(half_of(p), half_of(q))));
  return PrivateKey(secret_product(p, q).publish().bytes(), std::move(exponent));
}

Result<PrivateKey> PrivateKey::from(const Numbers& numbers) {
  const Integer modulus(numbers.modulus);
  QUORATE_CHECK(check_key_bits(modulus.bits()));
  if (Integer(numbers.exponent) != Integer(public_exponent))
    return unfit_key("has a public exponent other than 65537, the only one that can be shared");
  if (has_roca_fingerprint(modulus))
    return unfit_key("can be factored: it is from a generator with the ROCA flaw (CVE-2017-15361)");
  if (std::max(numbers.p.size(), numbers.q.size()) > numbers.modulus.size())
    return unfit_key("is damaged: a factor is longer than the modulus");
  const SecretInteger p(numbers.p);
  const SecretInteger q(numbers.q);
  if (BN_cmp(secret_product(p, q).expose(), modulus.get()) != 0 ||
      BN_check_prime(p.expose(), scratch().get(), nullptr) != 1 ||
      BN_check_prime(q.expose(), scratch().get(), nullptr) != 1) {
    return unfit_key("has more than two primes, or is damaged");
  }
  if (are_close(p, q, modulus.bits())) return unfit_key("is weak: its primes are close together");
  if (std::min(p.bits(), q.bits()) < modulus.bits() / 3)
    return unfit_key("is weak: one of its primes is small");
  QUORATE_TRY(SecretInteger exponent, invert_exponent(carmichael(p, q)));
  return PrivateKey(modulus.bytes(), std::move(exponent));
}

}  // namespace quorate::rsa
