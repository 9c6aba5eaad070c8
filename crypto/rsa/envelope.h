// Encrypts a dealt RSA share to its member. The construction is libsodium's sealed box, except that
// the nonce also covers the ceremony ID and the member's index. An envelope therefore cannot be
// replayed in another ceremony or to another member. Its layout is:
//
//   ephemeral key (32) ‖ tag (16) ‖ the share, encrypted (W bits, in whole bytes)

#pragma once

#include "crypto/frost/envelope.h"
#include "crypto/rsa/dealing.h"

namespace quorate::rsa {

std::size_t envelope_size(std::size_t dealt_bits);
std::size_t envelope_size(const Shape& shape);  // for a new deal

// The deal that an envelope belongs to.
struct DealContext {
  ByteArray<32> ceremony;
  Shape shape;
  std::size_t dealt_bits = fresh_bounds(shape).dealt_bits;
};

// Encrypts `share`, which must fit in `context.dealt_bits`. Fails with `malformed` if the
// receiver's key has low order.
Result<Bytes> seal(const Share& share, const DealContext& context,
                   const dkg::ReceivePublicKey& receiver, Entropy& entropy);

// Decrypts a share, which the caller must still verify. Fails with `deal_invalid` if the envelope
// has the wrong size or does not decrypt.
Result<Share> open(ByteView envelope, const DealContext& context, std::uint16_t holder,
                   const dkg::ReceiveKey& key);

}  // namespace quorate::rsa
