// A zero-knowledge proof that a partial signature is correct, used to identify faulty members. It
// is a Chaum-Pedersen proof in the group of squares modulo N (docs/protocol/rsa.md).
//
// An honest member's proof verifies under any modulus. However, someone who knows the factors of an
// imported key can make a wrong partial pass. Creating or verifying a proof takes two long
// exponentiations, so clients request proofs only after partials have failed to combine.

#pragma once

#include "crypto/rsa/dealing.h"
#include "crypto/rsa/padding.h"

namespace quorate::rsa {

// The claim that `partial` is the partial signature of member `holder` on `message`.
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

// Proves the claim, drawing 64 random bytes. The nonce also depends on the share, the message and
// the context, so a generator that repeats itself does not reuse a nonce across messages or
// contexts.
Proof prove(const Claim& claim, const Share& share, Entropy& entropy);

// Returns true if the proof is valid. The holder, the partial and the proof may be untrusted.
[[nodiscard]] bool verifies(const Claim& claim, const Proof& proof);

}  // namespace quorate::rsa
