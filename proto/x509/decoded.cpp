#include "proto/x509/decoded.h"

#include <array>

#include "proto/x509/key.h"

namespace quorate::x509 {

std::string object_name(const ASN1_OBJECT* object) {
  if (const int nid = OBJ_obj2nid(object); nid != NID_undef) return OBJ_nid2sn(nid);
  std::array<char, 80> numbers{};
  OBJ_obj2txt(numbers.data(), numbers.size(), object, 1);
  return numbers.data();
}

Result<ssh::PublicKey> key_in(const X509_PUBKEY* key) {
  Result<ssh::PublicKey> public_key = key_of(encoded<i2d_X509_PUBKEY>(key));
  if (public_key) return public_key;
  const EVP_PKEY* const read = X509_PUBKEY_get0(key);
  const char* const type = read == nullptr ? nullptr : EVP_PKEY_get0_type_name(read);
  const std::string description =
      type == nullptr ? "of an unknown type"
                      : type + (" of " + std::to_string(EVP_PKEY_get_bits(read)) + " bits");
  return fail(Code::key_not_allowed,
              "its key is " + description + " (" + public_key.error().message +
                  "): make one that is ECDSA P-256, or RSA of 2048 bits or more");
}

}  // namespace quorate::x509
