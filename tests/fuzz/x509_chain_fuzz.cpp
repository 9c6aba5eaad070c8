// A root's signed chain: what is accepted has one form, and can be judged.

#include "crypto/ed25519/signing_key.h"
#include "proto/x509/chain.h"
#include "tests/fuzz/promise.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::fuzz {

void x509_chain(ByteView input) {
  const auto read = x509::decode_chain(input);
  if (!read) return refused(read.error(), {Code::malformed, Code::too_large});
  same(encode(*read), input);
  testing::SeededEntropy entropy(1);
  const x509::Issuer stranger{ssh::PublicKey::of(ed25519::SigningKey::draw(entropy).public_key()),
                              {}};
  QUORATE_INVARIANT(!x509::verify_chain(input, stranger.key, UINT64_MAX));
  QUORATE_INVARIANT(check_chain(read->chain, stranger).has_value() ==
                    read->chain.certificates.empty());
  QUORATE_INVARIANT(intermediates(read->chain).size() + 1 >= read->chain.certificates.size());
}

}  // namespace quorate::fuzz
