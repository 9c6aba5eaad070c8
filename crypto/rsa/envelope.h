// How a dealt share reaches its member: libsodium's sealed box, with the ceremony's id and the member's
// index hashed into the nonce, so that it opens nowhere else.
//
//   ephemeral key (32) ‖ tag (16) ‖ the share, encrypted (W bits, in whole bytes)

#pragma once

#include "crypto/frost/envelope.h"
#include "crypto/rsa/dealing.h"

namespace quorate::rsa {

std::size_t envelope_size(std::size_t dealt_bits);
std::size_t envelope_size(const Shape& shape);  // of a new deal

// The deal that an envelope belongs to.
struct DealContext {
  ByteArray<32> ceremony;
  Shape shape;
  std::size_t dealt_bits = fresh_bounds(shape).dealt_bits;
};

// Fails with `malformed` where the key is of low order.
Result<Bytes> seal(const Share& share, const DealContext& context,
                   const dkg::ReceivePublicKey& receiver, Entropy& entropy);

// Fails with `deal_invalid`.
Result<Share> open(ByteView envelope, const DealContext& context, std::uint16_t holder,
                   const dkg::ReceiveKey& key);

}  // namespace quorate::rsa
