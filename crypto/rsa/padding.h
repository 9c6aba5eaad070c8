// The number that an RSA signature is the e-th root of: EM of RFC 8017, section 9. It can only be made
// from a message, so that nobody can have a share applied to a number of his choice.

#pragma once

#include "crypto/rsa/integer.h"
#include "crypto/rsa/sharing.h"

namespace quorate::rsa {

enum class Digest : std::uint8_t { sha256, sha384, sha512 };

class Padded {
 public:
  // EMSA-PKCS1-v1_5. Certificates and CRLs use it with SHA-256.
  static Padded pkcs1(const Sharing& sharing, ByteView message, Digest digest = Digest::sha256);
  // EMSA-PSS, with the same digest in MGF1. All members need one salt: it is as long as the digest,
  // and derived from the request's id.
  static Padded pss(const Sharing& sharing, ByteView message, Digest digest,
                    const ByteArray<32>& request_id);

  const Integer& number() const { return number_; }

 private:
  explicit Padded(ByteView encoded) : number_(encoded) {}

  Integer number_;
};

Bytes digest_of(Digest digest, std::initializer_list<ByteView> parts);

}  // namespace quorate::rsa
