// A root's terms: what is accepted has one form, and gives a certificate that OpenSSL reads with
// the same fields.

#include "crypto/ed25519/signing_key.h"
#include "proto/x509/read_certificate_and_crl.h"
#include "tests/fuzz/promise.h"
#include "tests/support/seeded_entropy.h"

namespace quorate::fuzz {

void x509_terms(ByteView input) {
  const auto terms = x509::decode_terms(input);
  if (!terms)
    return refused(terms.error(), {Code::malformed, Code::too_large, Code::validity_not_allowed});
  same(encode(*terms), input);
  for (const auto& [name, value] : describe(*terms)) printable(value);
  testing::SeededEntropy entropy(1);
  const x509::Issuer issuer{ssh::PublicKey::of(ed25519::SigningKey::draw(entropy).public_key()),
                            *terms};
  const Bytes own = to_be_signed(x509::RootCertificate{terms->validity}, issuer, Bytes{1});
  const auto read = x509::read_certificate(x509::assemble(own, issuer.key, Bytes(64)));
  QUORATE_INVARIANT(read && read->key == issuer.key && read->validity == terms->validity);
}

}  // namespace quorate::fuzz
