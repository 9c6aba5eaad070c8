#include "crypto/rsa/proof.h"

#include <openssl/evp.h>
#include <algorithm>

#include "crypto/base/secret_bytes.h"
#include "crypto/rsa/interpolation.h"
#include "crypto/rsa/partial.h"
#include "crypto/rsa/scratch.h"

namespace quorate::rsa {

namespace {

// The response z = s_i·c + r is not reduced, so the nonce r must be longer than the share: by 256
// bits for the challenge c, and by 256 more to hide the product statistically.
constexpr std::size_t nonce_extra_bits = 512;

Bytes u32_of(std::size_t number) { return Integer(static_cast<std::int64_t>(number)).bytes(4); }

// The relation to be proved: log_X(x_i²) = log_v(v_i). Both logarithms are the share s_i.
struct EqualLogarithms {
  explicit EqualLogarithms(const Claim& claim)
      : modulus(Integer(claim.sharing.modulus)),
        base(claim.sharing.base),
        lifted(modulus.power(claim.message.number(),
                             Integer(4) * factorial(claim.sharing.verification_keys.size()))),
        key(claim.sharing.verification_keys[claim.holder - 1U]),
        square(modulus.product(Integer(claim.partial), Integer(claim.partial))) {}

  Modulus modulus;
  Integer base;    // v
  Integer lifted;  // X = x^(4·D)
  Integer key;     // v_i
  Integer square;  // x_i²
};

struct NonceCommitments {
  Integer of_base;    // v' = v^r
  Integer of_lifted;  // X' = X^r
};

// Computes the Fiat-Shamir challenge. Length prefixes make the transcript unambiguous.
ByteArray<32> challenge_of(const Claim& claim, const EqualLogarithms& relation,
                           const NonceCommitments& commitments) {
  Bytes transcript;
  const auto add = [&](ByteView field) {
    append(transcript, u32_of(field.size()));
    append(transcript, field);
  };
  add(claim.context);
  append(transcript, u32_of(claim.sharing.verification_keys.size()));
  append(transcript, u32_of(claim.sharing.threshold));
  append(transcript, u32_of(claim.holder));
  add(claim.sharing.scale);
  add(claim.sharing.modulus);
  add(Integer(public_exponent).bytes());
  for (const Integer* number : {&relation.base, &relation.lifted, &relation.key, &relation.square,
                                &commitments.of_base, &commitments.of_lifted})
    add(number->bytes(relation.modulus.size()));
  ByteArray<32> challenge;
  std::ranges::copy(digest_of(Digest::sha256, {bytes_of("quorate/rsa-partial-proof/v1"),
                                               ByteArray<1>{}, transcript}),
                    challenge.begin());
  return challenge;
}

// Derives the nonce r with SHAKE256 from random bytes, the message, the share and the context.
SecretInteger draw_nonce(const Claim& claim, const Share& share, Entropy& entropy) {
  SecretBytes<64> fresh;
  entropy.fill(fresh.writable());
  ScratchBytes secret(std::max<std::size_t>((share.secret.bits() + 7) / 8, 1));
  share.secret.write(secret.expose());
  const Bytes message = claim.message.number().bytes(claim.sharing.modulus.size());

  const Owned<EVP_MD_CTX, EVP_MD_CTX_free> state(EVP_MD_CTX_new());
  QUORATE_INVARIANT(state && EVP_DigestInit(state.get(), EVP_shake256()) == 1);
  const auto absorb = [&](ByteView part) {
    QUORATE_INVARIANT(EVP_DigestUpdate(state.get(), part.data(), part.size()) == 1);
  };
  absorb(bytes_of("quorate/rsa-partial-nonce/v1"));
  absorb(ByteArray<1>{});
  absorb(fresh.expose());
  for (const ByteView field : {ByteView(message), ByteView(secret.expose()), claim.context}) {
    absorb(u32_of(field.size()));
    absorb(field);
  }
  const std::size_t bits = claim.sharing.share_bits + nonce_extra_bits;
  const std::size_t size = (bits + 7) / 8;
  ScratchBytes squeezed(size);
  QUORATE_INVARIANT(EVP_DigestFinalXOF(state.get(), squeezed.expose().data(), size) == 1);
  SecretInteger nonce(squeezed.expose());
  QUORATE_INVARIANT(
      BN_rshift(nonce.writable(), nonce.expose(), static_cast<int>(8 * size - bits)) == 1);
  return nonce;
}

}  // namespace

Proof prove(const Claim& claim, const Share& share, Entropy& entropy) {
  QUORATE_INVARIANT(claim.holder == share.holder);
  const EqualLogarithms relation(claim);
  const SecretInteger nonce = draw_nonce(claim, share, entropy);
  const ByteArray<32> challenge = challenge_of(claim, relation,
                                               {relation.modulus.power(relation.base, nonce),
                                                relation.modulus.power(relation.lifted, nonce)});
  return {challenge, share.secret.times_plus(Integer(challenge), nonce).publish().bytes()};
}

bool verifies(const Claim& claim, const Proof& proof) {
  const Integer response(proof.response);
  if (claim.holder == 0 || claim.holder > claim.sharing.verification_keys.size() ||
      !can_be_partial(claim.sharing, claim.partial) ||
      response.bits() > claim.sharing.share_bits + nonce_extra_bits + 1)
    return false;
  const EqualLogarithms relation(claim);
  if (!relation.modulus.is_unit(relation.key)) return false;
  // Recover v^r and X^r as base^z / power^c. The checks above ensure that `power` is invertible.
  const auto commitment = [&](const Integer& base, const Integer& power) {
    return relation.modulus.product(relation.modulus.power(base, response),
                                    relation.modulus.power(power, -Integer(proof.challenge)));
  };
  return proof.challenge == challenge_of(claim, relation,
                                         {commitment(relation.base, relation.key),
                                          commitment(relation.lifted, relation.square)});
}

}  // namespace quorate::rsa
