// Proofs that a node lied: whatever is accepted has one form as bytes, is read again from the file
// that is written of it, and is judged without a stumble.

#include "proto/ceremony/blame.h"
#include "proto/ceremony/rsa.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void blame(ByteView input) {
  if (const auto file = quorate::ceremony::decode_armoured_blame(text_of(input))) {
    const auto again =
        quorate::ceremony::decode_armoured_blame(quorate::ceremony::armour_blame(*file));
    QUORATE_INVARIANT(again && *again == *file);
  } else {
    QUORATE_INVARIANT(!file.error().message.empty());
  }
  if (const auto body = ceremony::decode_rsa_body(input)) same(ceremony::body_bytes(*body), input);
  const auto evidence = quorate::ceremony::decode_blame(input);
  if (!evidence) {
    QUORATE_INVARIANT(!evidence.error().message.empty());
    return;
  }
  same(quorate::ceremony::encode(*evidence), input);
  const auto guilt = quorate::ceremony::prove_blame(*evidence);
  if (!guilt) {
    QUORATE_INVARIANT(!guilt.error().message.empty());
    return;
  }
  QUORATE_INVARIANT(quorate::ceremony::verify_blame(*evidence) == guilt->liar.index);
}

}  // namespace quorate::fuzz
