#include "crypto/ed25519/foreign_key.h"

#include <algorithm>

#include "crypto/base/sha512.h"
#include "crypto/ed25519/known_keys.h"
#include "crypto/ed25519/scalar.h"

namespace quorate::ed25519 {

bool is_usable_key(ByteView encoded) {
  vartime::Encoding key;
  if (encoded.size() != key.size()) return false;
  std::copy(encoded.begin(), encoded.end(), key.begin());
  return is_known_as_usable(key);
}

// A signature (R, S) under key A is valid if all of these hold, with k = SHA-512(R ‖ A ‖ message):
// - S is below the group order L, and A is canonically encoded.
// - S·B - k·A encodes to exactly the bytes of R (cofactorless verification).
// - Neither A nor R has small order.
bool verifies_for(ByteView encoded_key, ByteView message, ByteView signature) {
  vartime::Encoding key;
  if (encoded_key.size() != key.size() || signature.size() != 64) return false;
  std::copy(encoded_key.begin(), encoded_key.end(), key.begin());
  const Result<Scalar> s = Scalar::parse(signature.last(32));
  if (!s) return false;
  const ByteArray<64> k = public_sha512({signature.first(32), encoded_key, message});
  const auto term = minus_key_term(Scalar::reduce(k).bytes(), key);
  if (!term) return false;
  const vartime::Curve& curve = vartime::fastest_curve();
  const vartime::Decoded r = curve.sum(std::array{base_term(s->bytes()), *term});
  return text_of(r.encoding) == text_of(signature.first(32)) && !curve.has_small_order(r);
}

}  // namespace quorate::ed25519
