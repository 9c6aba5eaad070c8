// Proofs that a node lied: whatever is accepted has one form as bytes, is read again from the file
// that is written of it, and is judged without a stumble.

#include "proto/ceremony/blame.h"
#include "proto/ceremony/rsa.h"
#include "tests/fuzz/promise.h"

namespace quorate::fuzz {

void blame(ByteView input) {
  if (const auto file = quorate::blame::decode_armour(text_of(input))) {
    const auto again = quorate::blame::decode_armour(quorate::blame::armour(*file));
    QUORATE_INVARIANT(again && *again == *file);
  } else {
    QUORATE_INVARIANT(!file.error().message.empty());
  }
  if (const auto body = signing::decode_rsa_body(input)) same(signing::body_bytes(*body), input);
  const auto evidence = quorate::blame::decode(input);
  if (!evidence) {
    QUORATE_INVARIANT(!evidence.error().message.empty());
    return;
  }
  same(quorate::blame::encode(*evidence), input);
  const auto guilt = quorate::blame::prove(*evidence);
  if (!guilt) {
    QUORATE_INVARIANT(!guilt.error().message.empty());
    return;
  }
  QUORATE_INVARIANT(quorate::blame::judge(*evidence) == guilt->liar.index);
}

}  // namespace quorate::fuzz
