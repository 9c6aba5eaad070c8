#include "crypto/rsa/envelope.h"

#include <sodium.h>

#include "crypto/frost/box_key.h"
#include "crypto/rsa/scratch.h"

namespace quorate::rsa {

namespace {

ByteArray<crypto_box_NONCEBYTES> envelope_nonce(ByteView ephemeral,
                                                const dkg::ReceivePublicKey& receiver,
                                                const DealContext& context, std::uint16_t holder) {
  Bytes bound(ephemeral.begin(), ephemeral.end());
  append(bound, receiver);
  append(bound, context.ceremony);
  append(bound, Integer(holder).bytes(2));
  ByteArray<crypto_box_NONCEBYTES> nonce;
  QUORATE_INVARIANT(
      crypto_generichash(nonce.data(), nonce.size(), bound.data(), bound.size(), nullptr, 0) == 0);
  return nonce;
}

}  // namespace

std::size_t envelope_size(std::size_t dealt_bits) {
  return (dealt_bits + 7) / 8 + crypto_box_SEALBYTES;
}

std::size_t envelope_size(const Shape& shape) {
  return envelope_size(fresh_bounds(shape).dealt_bits);
}

Result<Bytes> seal(const Share& share, const DealContext& context,
                   const dkg::ReceivePublicKey& receiver, Entropy& entropy) {
  const dkg::ReceiveKey ephemeral = dkg::ReceiveKey::generate(entropy);
  const auto shared = dkg::box_key(ephemeral, receiver);
  if (!shared)
    return fail(
        Code::malformed,
        "can't encrypt a share: the receiving member sent an invalid (low-order) X25519 key");
  Bytes envelope(envelope_size(context.dealt_bits));
  std::ranges::copy(ephemeral.public_key, envelope.begin());
  ScratchBytes plain(envelope.size() - crypto_box_SEALBYTES);
  share.secret.write(plain.expose());
  const auto nonce = envelope_nonce(ephemeral.public_key, receiver, context, share.holder);
  QUORATE_INVARIANT(crypto_box_easy_afternm(envelope.data() + crypto_box_PUBLICKEYBYTES,
                                            plain.expose().data(), plain.expose().size(),
                                            nonce.data(), shared->expose().data()) == 0);
  return envelope;
}

Result<Share> open(ByteView envelope, const DealContext& context, std::uint16_t holder,
                   const dkg::ReceiveKey& key) {
  if (envelope.size() != envelope_size(context.dealt_bits))
    return fail(Code::deal_invalid,
                "the encrypted share that the dealer sent to this member has the wrong size");
  dkg::ReceivePublicKey ephemeral;
  std::copy_n(envelope.begin(), ephemeral.size(), ephemeral.begin());
  const ByteView box = envelope.subspan(ephemeral.size());
  const auto shared = dkg::box_key(key, ephemeral);
  const auto nonce = envelope_nonce(ephemeral, key.public_key, context, holder);
  ScratchBytes plain(envelope.size() - crypto_box_SEALBYTES);
  if (!shared || crypto_box_open_easy_afternm(plain.expose().data(), box.data(), box.size(),
                                              nonce.data(), shared->expose().data()) != 0)
    return fail(Code::deal_invalid,
                "the encrypted share that the dealer sent to this member can't be decrypted; the "
                "dealer is faulty or malicious, so have it investigated before you try again");
  return Share{holder, SecretInteger(plain.expose())};
}

}  // namespace quorate::rsa
