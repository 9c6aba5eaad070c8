#include "proto/ssh/spki.h"

#include <algorithm>
#include <array>

#include "proto/ssh/der.h"
#include "proto/ssh/ssh_buffer.h"

namespace quorate::ssh {
namespace {

// AlgorithmIdentifier contents: rsaEncryption with NULL; ecPublicKey with prime256v1.
constexpr std::array<std::uint8_t, 13> rsa_algorithm = {0x06, 0x09, 0x2a, 0x86, 0x48, 0x86, 0xf7,
                                                        0x0d, 0x01, 0x01, 0x01, 0x05, 0x00};
constexpr std::array<std::uint8_t, 19> p256_algorithm = {0x06, 0x07, 0x2a, 0x86, 0x48, 0xce, 0x3d,
                                                         0x02, 0x01, 0x06, 0x08, 0x2a, 0x86, 0x48,
                                                         0xce, 0x3d, 0x03, 0x01, 0x07};

Result<Bytes> rsa_blob(ByteView bits) {
  QUORATE_TRY(const ByteView sequence, der::only_sequence(bits));
  der::Reader numbers(sequence);
  QUORATE_TRY(const ByteView modulus, numbers.magnitude());
  QUORATE_TRY(const ByteView exponent, numbers.magnitude());
  QUORATE_CHECK(numbers.finish());
  return Writer().text("ssh-rsa").mpint(exponent).mpint(modulus).bytes();
}

bool is_same(ByteView a, ByteView b) { return std::equal(a.begin(), a.end(), b.begin(), b.end()); }

Bytes signature_blob(std::string_view type, ByteView signature) {
  return Writer().text(type).string(signature).bytes();
}

}  // namespace

Result<PublicKey> key_of_spki(ByteView der) {
  QUORATE_TRY(const ByteView sequence, der::only_sequence(der));
  der::Reader parts(sequence);
  QUORATE_TRY(const ByteView algorithm, parts.value(der::Tag::sequence));
  QUORATE_TRY(ByteView bits, parts.value(der::Tag::bit_string));
  QUORATE_CHECK(parts.finish());
  if (bits.empty() || bits[0] != 0)
    return fail(Code::malformed, "the DER: a key of a broken number of bytes");
  bits = bits.subspan(1);
  if (is_same(algorithm, rsa_algorithm)) {
    QUORATE_TRY(const Bytes blob, rsa_blob(bits));
    return PublicKey::parse(blob);
  }
  if (is_same(algorithm, p256_algorithm)) {
    return PublicKey::parse(
        Writer().text("ecdsa-sha2-nistp256").text("nistp256").string(bits).bytes());
  }
  return fail(Code::key_not_allowed, "the key's algorithm is neither RSA nor ECDSA over P-256");
}

Bytes rsa_signature_blob(ByteView signature) { return signature_blob("rsa-sha2-256", signature); }

Result<Bytes> ecdsa_signature_blob(ByteView signature) {
  constexpr std::size_t coordinate = 32;
  ByteView r;
  ByteView s;
  if (signature.size() == 2 * coordinate) {
    r = signature.first(coordinate);
    s = signature.last(coordinate);
  } else {
    QUORATE_TRY(const ByteView sequence, der::only_sequence(signature));
    der::Reader numbers(sequence);
    QUORATE_TRY(r, numbers.magnitude());
    QUORATE_TRY(s, numbers.magnitude());
    QUORATE_CHECK(numbers.finish());
  }
  return signature_blob("ecdsa-sha2-nistp256", Writer().mpint(r).mpint(s).bytes());
}

}  // namespace quorate::ssh
