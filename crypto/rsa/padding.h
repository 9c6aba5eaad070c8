// Message padding for RSA signatures. `Padded` is the encoded message EM of RFC 8017 section 9. It
// can be constructed only by hashing and padding a message, so a caller cannot use a share as a raw
// RSA oracle on a number of its choice.

#pragma once

#include "crypto/rsa/integer.h"
#include "crypto/rsa/sharing.h"

namespace quorate::rsa {

enum class Digest : std::uint8_t { sha256, sha384, sha512 };

class Padded {
 public:
  // EMSA-PKCS1-v1_5. Certificates and CRLs use it with SHA-256.
  static Padded pkcs1(const Sharing& sharing, ByteView message, Digest digest = Digest::sha256);
  // Applies EMSA-PSS, using `digest` for MGF1 too. All members must use the same salt, so it is
  // derived from `request_id`. The salt is as long as the digest.
  static Padded pss(const Sharing& sharing, ByteView message, Digest digest,
                    const ByteArray<32>& request_id);

  const Integer& number() const { return number_; }

 private:
  explicit Padded(ByteView encoded) : number_(encoded) {}

  Integer number_;
};

// Hashes the concatenation of `parts`.
Bytes digest_of(Digest digest, std::initializer_list<ByteView> parts);

}  // namespace quorate::rsa
