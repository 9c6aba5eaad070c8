// Encrypts a dealt share so that an untrusted party can relay it. The format is libsodium's sealed
// box (`crypto_box_seal`), reimplemented so that the ephemeral key comes from `Entropy`. An
// envelope does not authenticate its sender.
//
// Each receive key is used for one receiver, one dealer and one ceremony. A key stolen later
// therefore decrypts no old transcript, and revealing a key in a complaint exposes only one
// envelope.

#pragma once

#include "crypto/base/bytes.h"
#include "crypto/base/entropy.h"
#include "crypto/base/result.h"
#include "crypto/base/secret_bytes.h"
#include "crypto/ed25519/scalar.h"

namespace quorate::dkg {

using ReceivePublicKey = ByteArray<32>;  // X25519, RFC 7748
using Envelope = ByteArray<80>;          // ephemeral public key, then crypto_box_easy of 32 bytes

struct ReceiveKey {
  SecretBytes<32> secret;
  ReceivePublicKey public_key;

  static ReceiveKey generate(Entropy& entropy);
  static ReceiveKey of(SecretBytes<32> secret);
};

// Returns false for a low-order key, which would let anyone decrypt the envelope.
[[nodiscard]] bool is_usable(const ReceivePublicKey& key);

// Encrypts `share` to `receiver`. Fails with `malformed` if that key has low order.
Result<Envelope> seal(const ed25519::SecretScalar& share, const ReceivePublicKey& receiver,
                      Entropy& entropy);

// Decrypts a share. Fails with `envelope_invalid` if decryption fails, or with `share_invalid` if
// the plaintext is not a canonical scalar. The caller must still check it against the commitments.
Result<ed25519::SecretScalar> open(const Envelope& envelope, const ReceiveKey& key);

}  // namespace quorate::dkg
