// quorate-under-valgrind secrets|leak      under memcheck: prints how many branches and addresses
//                                          depended on a secret
// quorate-under-valgrind portable|x86_64   under callgrind: one dump for a partial, one for an
//                                          aggregation
// quorate-under-valgrind rsa               under callgrind: one dump for an exponentiation, one for
//                                          16 RSA partials
//
// All randomness is marked as undefined, so memcheck follows it into polynomials, shares, nonces
// and partials, through our code and libsodium's. What may be known of it is marked as defined
// again, here and nowhere else.

#include <sodium.h>
#include <valgrind/callgrind.h>
#include <valgrind/memcheck.h>

#include <iostream>

#include "crypto/base/invariant.h"
#include "crypto/ed25519/public_arithmetic.h"
#include "crypto/frost/aggregator.h"
#include "crypto/rsa/partial.h"
#include "crypto/vartime/curve.h"
#include "tests/support/dealer.h"

namespace {

std::string_view mode;
unsigned excused = 0;

template <typename T>
T published(T value) {
  VALGRIND_MAKE_MEM_DEFINED(&value, sizeof value);
  return value;
}

}  // namespace

// NOLINTBEGIN(bugprone-reserved-identifier): the linker's names
extern "C" {
int __real_sodium_is_zero(const unsigned char*, std::size_t);
int __real_sodium_memcmp(const void*, const void*, std::size_t);
int __real_crypto_scalarmult_ed25519_base_noclamp(unsigned char*, const unsigned char*);

// Whether a secret is zero, or no scalar at all: then it is not used.
int __wrap_sodium_is_zero(const unsigned char* bytes, std::size_t size) {
  return published(__real_sodium_is_zero(bytes, size));
}
int __wrap_sodium_memcmp(const void* a, const void* b, std::size_t size) {
  return published(__real_sodium_memcmp(a, b, size));
}

// Its multiple of B. At its end libsodium asks whether that is the identity: one branch, and no
// more, is excused.
int __wrap_crypto_scalarmult_ed25519_base_noclamp(unsigned char* point,
                                                  const unsigned char* scalar) {
  const unsigned before = VALGRIND_COUNT_ERRORS;
  const int failed = __real_crypto_scalarmult_ed25519_base_noclamp(point, scalar);
  excused += std::min(VALGRIND_COUNT_ERRORS - before, 1U);
  VALGRIND_MAKE_MEM_DEFINED(point, 32);
  return published(failed);
}
}
// NOLINTEND(bugprone-reserved-identifier)

// valgrind runs ADX, and hides that it does.
bool quorate::vartime::has_x86_64_extensions() { return mode == "x86_64"; }

namespace quorate::testing {
namespace {

class MarkedEntropy final : public Entropy {
 public:
  void fill(std::span<std::uint8_t> out) override {
    source_.fill(out);
    VALGRIND_MAKE_MEM_UNDEFINED(out.data(), out.size());
  }

 private:
  SeededEntropy source_{1};
};

// As custody has it after unsealing.
frost::Share reopened(const frost::Share& share) {
  ByteArray<32> bytes = share.secret.expose();
  return {share.holder, share.epoch, *ed25519::SecretScalar::parse(bytes)};
}

void sign_once(const DealtRoot& root, Entropy& entropy, bool is_counted) {
  std::vector<frost::NoncePair> nonces;
  std::vector<frost::Commitment> commitments;
  for (std::size_t i = 0; i < root.quorum.threshold; ++i) {
    commitments.push_back(
        nonces.emplace_back(frost::NoncePair::generate(root.shares[i], entropy)).commitment());
  }
  std::optional<frost::Package> package;
  std::vector<frost::Partial> partials;
  for (frost::NoncePair& nonce : nonces) {
    const frost::Share share = reopened(root.shares[partials.size()]);
    QUORATE_INVARIANT(fits(share, root.verification_shares.at(share.holder)));
    CALLGRIND_ZERO_STATS;
    package = *frost::Package::make(root.quorum, Bytes(300), as_received(commitments));
    partials.push_back(published(*sign(share, std::move(nonce), *package)));
  }
  if (is_counted) CALLGRIND_DUMP_STATS_AT("partial");
  QUORATE_INVARIANT(aggregate(partials, *package, root.verification_shares).has_value());
  if (is_counted) CALLGRIND_DUMP_STATS_AT("aggregation");
}

// The work is the same under any odd modulus, and finding primes here would take an hour.
void count_rsa_partials() {
  constexpr std::size_t bits = 2048;
  SeededEntropy entropy(1);
  Bytes odd(bits / 8);
  entropy.fill(odd);
  odd.front() |= 0x80U;
  odd.back() |= 1U;
  const rsa::Modulus modulus{rsa::Integer(odd)};
  const rsa::Share share{
      1, rsa::SecretInteger::draw(rsa::fresh_bounds({bits, 2, 3}).dealt_bits, entropy)};
  const rsa::Integer base(4);
  const rsa::Sharing sharing = rsa::fresh_sharing(
      odd, 2, base.bytes(), std::vector<Bytes>(3, modulus.power(base, share.secret).bytes()));
  const std::vector<rsa::Padded> messages(16, rsa::Padded::pkcs1(sharing, Bytes(600)));
  const rsa::SecretInteger exponent = rsa::SecretInteger::draw(bits, entropy);
  CALLGRIND_ZERO_STATS;
  QUORATE_INVARIANT(modulus.power(messages.front().number(), exponent).bits() > 0);
  CALLGRIND_DUMP_STATS_AT("exponentiation");
  QUORATE_INVARIANT(rsa::sign_partials(sharing, share, messages, entropy).has_value());
  CALLGRIND_DUMP_STATS_AT("partials");
}

void run() {
  if (mode == "rsa") return count_rsa_partials();
  MarkedEntropy entropy;
  const DealtRoot root = deal(3, 5, entropy);
  for (int left = 8; left-- > 0;) sign_once(root, entropy, left == 0);  // the last has all tables
  if (mode == "leak") {
    // The mistake that speed tempts to: a share through the arithmetic for public data.
    QUORATE_INVARIANT(
        !ed25519::PublicSum()
             .add_base_product(ed25519::Scalar::reveal(reopened(root.shares[0]).secret))
             .is_identity_vartime());
  }
  std::cout << VALGRIND_COUNT_ERRORS - excused << "\n";
}

}  // namespace
}  // namespace quorate::testing

int main(int argc, char** argv) {  // NOLINT(bugprone-exception-escape): the test has failed then
  if (argc != 2 || RUNNING_ON_VALGRIND == 0 || sodium_init() < 0) return 2;
  mode = argv[1];
  quorate::testing::run();
}
