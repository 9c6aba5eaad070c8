// The notes and parts of a hand-over have one form, also when a corrupt member has signed them.

#include "proto/ceremony/handover.h"
#include "tests/fuzz/promise.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::fuzz {

void handover(ByteView input) {
  if (const auto part = quorate::ceremony::decode_part(input)) {
    same(quorate::ceremony::encode(*part), input);
  } else {
    refused(part.error(), {Code::malformed, Code::too_large});
  }

  testing::SeededEntropy entropy(1);
  const ed25519::SigningKey giver = ed25519::SigningKey::draw(entropy);
  constexpr std::size_t giver_at = 64;
  Bytes body(input.begin(), input.end());
  if (body.size() >= giver_at + 32) std::ranges::copy(giver.public_key().bytes(), &body[giver_at]);
  const auto note = quorate::ceremony::open_note({body, encoding::sign(giver, "handover", body)});
  if (!note) return refused(note.error(), {Code::malformed, Code::too_large});
  same(quorate::ceremony::sign(giver, *note).body, body);
}

}  // namespace quorate::fuzz
