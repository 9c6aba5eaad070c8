#include "proto/ssh/der.h"

#include <algorithm>
#include <array>

#include "proto/ssh/ssh_buffer.h"

namespace quorate::der {
namespace {

Unexpected<Error> not_der(const std::string& problem) {
  return fail(Code::malformed, "malformed DER: " + problem);
}

}  // namespace

Result<ByteView> Reader::value(Tag tag) {
  if (rest_.size() < 2 || !is_at(tag))
    return not_der("a value is missing or has an unexpected tag");
  std::size_t size = rest_[1];
  std::size_t header = 2;
  if (size >= 0x80) {
    const std::size_t octets = size & 0x7f;
    if (octets < 1 || octets > 3 || rest_.size() < 2 + octets)
      return not_der("a length is indefinite, truncated or longer than 3 bytes");
    size = 0;
    for (std::size_t i = 0; i < octets; ++i) size = size << 8 | rest_[2 + i];
    header += octets;
    if (size < 0x80 || rest_[2] == 0) return not_der("a length that is not minimally encoded");
  }
  if (rest_.size() - header < size) return not_der("a value runs past the end of the data");
  const ByteView out = rest_.subspan(header, size);
  rest_ = rest_.subspan(header + size);
  return out;
}

Result<ByteView> Reader::magnitude() {
  QUORATE_TRY(const ByteView bytes, value(Tag::integer));
  if (bytes.empty() || (bytes[0] & 0x80) != 0) return not_der("an integer that is negative");
  if (bytes[0] != 0) return bytes;
  if (bytes.size() > 1 && (bytes[1] & 0x80) == 0)
    return not_der("an integer that is not minimally encoded");
  return bytes.subspan(1);
}

Status Reader::finish() const {
  return rest_.empty() ? Status(Done{}) : Status(not_der("trailing data"));
}

Result<ByteView> only_sequence(ByteView bytes) {
  Reader in(bytes);
  QUORATE_TRY(const ByteView contents, in.value(Tag::sequence));
  QUORATE_CHECK(in.finish());
  return contents;
}

Bytes value(Tag tag, std::initializer_list<ByteView> contents) {
  std::size_t size = 0;
  for (const ByteView part : contents) size += part.size();
  unsigned octets = 1;
  for (std::size_t rest = size >> 8; rest != 0; rest >>= 8) ++octets;
  Bytes out;
  out.reserve(2 + octets + size);
  out.push_back(static_cast<std::uint8_t>(tag));
  if (size >= 0x80) out.push_back(static_cast<std::uint8_t>(0x80 | octets));
  for (; octets > 0; --octets) out.push_back(static_cast<std::uint8_t>(size >> 8 * (octets - 1)));
  for (const ByteView part : contents) append(out, part);
  return out;
}

Bytes integer(ByteView magnitude) {
  while (!magnitude.empty() && magnitude.front() == 0) magnitude = magnitude.subspan(1);
  const bool needs_zero = magnitude.empty() || (magnitude.front() & 0x80) != 0;
  return value(Tag::integer, {Bytes(needs_zero ? 1 : 0), magnitude});
}

Bytes bit_string(ByteView whole_bytes) { return value(Tag::bit_string, {Bytes{0}, whole_bytes}); }

Bytes oid(std::initializer_list<std::uint8_t> contents) {
  return value(Tag::oid, {ByteView(contents.begin(), contents.size())});
}

}  // namespace quorate::der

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
    return fail(Code::malformed,
                "malformed public key: its BIT STRING is not a whole number of bytes");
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
