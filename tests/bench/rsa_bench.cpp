// Threshold RSA, 2 of 3. `of_exponent` is the ratio to one BN_mod_exp_mont_consttime with an
// exponent as long as the modulus, in turn with each iteration; of `partials_N` it is that of one
// of the N.

#include "crypto/rsa/partial.h"
#include "crypto/rsa/proof.h"
#include "tests/bench/yardstick.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::bench {

namespace {

struct RsaRoot {
  explicit RsaRoot(std::size_t bits)
      : dealt(rsa::deal(rsa::PrivateKey::generate(bits, entropy).value(), 2, 3, entropy).value()) {}

  Bytes partial(std::size_t index) {
    return rsa::sign_partial(dealt.sharing, dealt.shares[index], message, entropy).value();
  }
  rsa::Claim claim() const { return {dealt.sharing, message, 1, partials.at(1), {}}; }

  testing::SeededEntropy entropy{1};
  rsa::Dealt dealt;
  rsa::Modulus modulus{rsa::Integer(dealt.sharing.modulus)};
  rsa::Padded message = rsa::Padded::pkcs1(dealt.sharing, Bytes(600));
  rsa::Partials partials = {{1, partial(0)}, {3, partial(2)}};
  rsa::Proof proof = rsa::prove(claim(), dealt.shares[0], entropy);
};

RsaRoot& rsa_root(std::size_t bits) {
  static std::map<std::size_t, RsaRoot> roots;
  return roots.try_emplace(bits, bits).first->second;
}

template <typename Work>
void add_rsa(std::size_t bits, const std::string& name, Work work, std::size_t results = 1) {
  add("rsa_" + std::to_string(bits) + "_" + name, shapes[0],
      [=](benchmark::State& state, const Shape&) {
        RsaRoot& root = rsa_root(bits);
        const auto exponent = rsa::SecretInteger::draw(bits, root.entropy);
        double exponents_s = 0;
        const auto yardstick = [&] {
          const double from_s = processor_time_s();
          rsa::Integer power = root.modulus.power(root.message.number(), exponent);
          exponents_s += processor_time_s() - from_s;
          return power;
        };
        const double ours_s = measure(state, yardstick, [&](const auto&) { return work(root); });
        state.counters["of_exponent"] = ours_s / exponents_s / static_cast<double>(results);
      });
}

}  // namespace

void register_rsa() {
  for (const std::size_t bits : {2048U, 3072U}) {
    add_rsa(bits, "partial", [](RsaRoot& root) { return root.partial(0); });
    for (const std::size_t count : {4U, 16U, 32U}) {
      const auto together = [count](RsaRoot& root) {
        const std::vector<rsa::Padded> messages(count, root.message);
        return rsa::sign_partials(root.dealt.sharing, root.dealt.shares[0], messages, root.entropy)
            .value();
      };
      add_rsa(bits, "partials_" + std::to_string(count), together, count);
    }
    // No node does this: it shows what the check against faults costs.
    add_rsa(bits, "partial_unchecked", [](RsaRoot& root) {
      return root.modulus.power(rsa::Integer(rsa::partial_base(root.dealt.sharing, root.message)),
                                root.dealt.shares[0].secret);
    });
    add_rsa(bits, "combine", [](RsaRoot& root) {
      return rsa::combine(root.dealt.sharing, root.message, root.partials).value();
    });
    add_rsa(bits, "prove", [](RsaRoot& root) {
      return rsa::prove(root.claim(), root.dealt.shares[0], root.entropy);
    });
    add_rsa(bits, "verify_proof",
            [](RsaRoot& root) { return rsa::verifies(root.claim(), root.proof); });
  }
}

}  // namespace quorate::bench
