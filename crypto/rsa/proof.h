// The proof that a partial signature is right: Chaum-Pedersen in the squares modulo N
// (docs/protocol/rsa.md). An honest member's verifies under every modulus. Making or checking one takes
// two exponentiations, so it is asked for only after partials failed to combine.

#pragma once

#include "crypto/rsa/dealing.h"
#include "crypto/rsa/padding.h"

namespace quorate::rsa {

// That `partial` is this holder's for this message.
struct Claim {
  const Sharing& sharing;
  const Padded& message;
  std::uint16_t holder;
  ByteView partial;
  ByteView context;  // root id ‖ u64 epoch ‖ request id
};

struct Proof {
  ByteArray<32> challenge;  // c
  Bytes response;           // z, without leading zeros
};

// Draws 64 bytes. The nonce depends on share, message and context too, so a generator that repeats
// itself gives nothing away.
Proof prove(const Claim& claim, const Share& share, Entropy& entropy);

[[nodiscard]] bool verifies(const Claim& claim, const Proof& proof);

}  // namespace quorate::rsa
