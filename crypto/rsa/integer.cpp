#include "crypto/rsa/integer.h"

#include <cstdlib>
#include <vector>

#include <openssl/err.h>

#include "crypto/rsa/scratch.h"

namespace quorate::rsa {

namespace {

static_assert(sizeof(BN_ULONG) == sizeof(std::uint64_t));

// The size of OpenSSL's secure heap, which also holds the ephemeral keys of a node's TLS
// connections.
constexpr std::size_t locked_bytes = std::size_t{1} << 20;

void read_into(BIGNUM* number, ByteView bytes) {
  QUORATE_INVARIANT(BN_bin2bn(bytes.data(), static_cast<int>(bytes.size()), number) != nullptr);
}

void write_padded(const BIGNUM* number, std::span<std::uint8_t> out) {
  QUORATE_INVARIANT(BN_bn2binpad(number, out.data(), static_cast<int>(out.size())) >= 0);
}

}  // namespace

void wipe_and_free(BIGNUM* number) { BN_clear_free(number); }

bool lock_secrets() { return CRYPTO_secure_malloc_init(locked_bytes, 32) == 1; }

Integer::Integer(std::int64_t value) : number_(BN_new()) {
  QUORATE_INVARIANT(number_ &&
                    BN_set_word(writable(), static_cast<BN_ULONG>(std::abs(value))) == 1);
  BN_set_negative(writable(), value < 0 ? 1 : 0);
}

Integer::Integer(ByteView bytes) : Integer() { read_into(writable(), bytes); }

Integer::Integer(const Integer& other) : number_(BN_dup(other.get())) {
  QUORATE_INVARIANT(number_ != nullptr);
}

std::size_t Integer::bits() const { return static_cast<std::size_t>(BN_num_bits(get())); }

Bytes Integer::bytes(std::size_t size) const {
  Bytes out(size);
  write_padded(get(), out);
  return out;
}

std::uint64_t Integer::remainder(std::uint64_t divisor) const {
  return BN_mod_word(get(), divisor);
}

bool Integer::is_negative() const { return BN_is_negative(get()) != 0; }

Integer Integer::operator+(const Integer& other) const {
  Integer out;
  QUORATE_INVARIANT(BN_add(out.writable(), get(), other.get()) == 1);
  return out;
}

Integer Integer::operator-(const Integer& other) const {
  Integer out;
  QUORATE_INVARIANT(BN_sub(out.writable(), get(), other.get()) == 1);
  return out;
}

Integer Integer::operator*(const Integer& other) const {
  Integer out;
  QUORATE_INVARIANT(BN_mul(out.writable(), get(), other.get(), scratch().get()) == 1);
  return out;
}

Integer Integer::operator/(const Integer& other) const {
  Integer out;
  QUORATE_INVARIANT(BN_div(out.writable(), nullptr, get(), other.get(), scratch().get()) == 1);
  return out;
}

Integer Integer::operator%(const Integer& other) const {
  Integer out;
  QUORATE_INVARIANT(BN_nnmod(out.writable(), get(), other.get(), scratch().get()) == 1);
  return out;
}

std::strong_ordering Integer::operator<=>(const Integer& other) const {
  return BN_cmp(get(), other.get()) <=> 0;
}

SecretInteger::SecretInteger() : number_(BN_secure_new()) {
  QUORATE_INVARIANT(number_ != nullptr);
  BN_set_flags(writable(), BN_FLG_CONSTTIME);
}

SecretInteger::SecretInteger(ByteView bytes) : SecretInteger() { read_into(writable(), bytes); }

SecretInteger SecretInteger::draw(std::size_t bits, Entropy& entropy) {
  ScratchBytes drawn((bits + 7) / 8);
  entropy.fill(drawn.expose());
  drawn.expose()[0] &= static_cast<std::uint8_t>(0xff >> (8 * drawn.expose().size() - bits));
  return SecretInteger(drawn.expose());
}

std::size_t SecretInteger::bits() const { return static_cast<std::size_t>(BN_num_bits(expose())); }

void SecretInteger::write(std::span<std::uint8_t> out) const { write_padded(expose(), out); }

SecretInteger SecretInteger::times_plus(const Integer& factor, const SecretInteger& summand) const {
  SecretInteger out;
  QUORATE_INVARIANT(BN_mul(out.writable(), expose(), factor.get(), scratch().get()) == 1 &&
                    BN_add(out.writable(), out.expose(), summand.expose()) == 1);
  return out;
}

Integer SecretInteger::publish() const {
  Bytes bytes((bits() + 7) / 8);
  write(bytes);
  return Integer(bytes);
}

Modulus::Modulus(Integer odd) : value_(std::move(odd)), montgomery_(BN_MONT_CTX_new()) {
  QUORATE_INVARIANT(montgomery_ &&
                    BN_MONT_CTX_set(montgomery_.get(), value_.get(), scratch().get()) == 1);
}

void Modulus::release(BN_MONT_CTX* montgomery) { BN_MONT_CTX_free(montgomery); }

bool Modulus::is_unit(const Integer& number) const {
  // The Jacobi symbol is 0 exactly if there is a common factor, and is four times as fast to
  // compute as `BN_gcd()`.
  return number > Integer() && number < value_ &&
         std::abs(BN_kronecker(number.get(), value_.get(), scratch().get())) == 1;
}

std::optional<Integer> Modulus::inverse(const Integer& number) const {
  Integer out;
  if (BN_mod_inverse(out.writable(), number.get(), value_.get(), scratch().get()) != nullptr)
    return out;
  ERR_clear_error();  // otherwise this thread's next TLS call would report the error
  return std::nullopt;
}

Integer Modulus::power(const Integer& base, const Integer& exponent) const {
  if (exponent.is_negative()) {
    const std::optional<Integer> inverted = inverse(base);
    QUORATE_INVARIANT(inverted.has_value());
    return power(*inverted, -exponent);
  }
  Integer out;
  QUORATE_INVARIANT(BN_mod_exp_mont(out.writable(), base.get(), exponent.get(), value_.get(),
                                    scratch().get(), montgomery_.get()) == 1);
  return out;
}

Integer Modulus::power(const Integer& base, const SecretInteger& exponent) const {
  Integer out;
  QUORATE_INVARIANT(BN_mod_exp_mont_consttime(out.writable(), base.get(), exponent.expose(),
                                              value_.get(), scratch().get(),
                                              montgomery_.get()) == 1);
  return out;
}

// Uses Straus's method, in which all bases share one sequence of squarings.
Integer Modulus::product_of_powers(std::span<const Integer> bases,
                                   std::span<const std::uint32_t> exponents) const {
  QUORATE_INVARIANT(bases.size() == exponents.size());
  const auto context = scratch();
  const auto in_montgomery_form = [&](const Integer& number) {
    Integer out = number % value_;
    QUORATE_INVARIANT(
        BN_to_montgomery(out.writable(), out.get(), montgomery_.get(), context.get()) == 1);
    return out;
  };
  std::vector<Integer> factors;
  factors.reserve(bases.size());
  for (const Integer& base : bases) factors.push_back(in_montgomery_form(base));
  Integer out = in_montgomery_form(Integer(1));
  const auto multiply_by = [&](const Integer& factor) {
    QUORATE_INVARIANT(BN_mod_mul_montgomery(out.writable(), out.get(), factor.get(),
                                            montgomery_.get(), context.get()) == 1);
  };
  for (int bit = 31; bit >= 0; --bit) {
    multiply_by(out);
    for (std::size_t i = 0; i < factors.size(); ++i) {
      if ((exponents[i] >> bit & 1U) != 0) multiply_by(factors[i]);
    }
  }
  QUORATE_INVARIANT(
      BN_from_montgomery(out.writable(), out.get(), montgomery_.get(), context.get()) == 1);
  return out;
}

}  // namespace quorate::rsa
