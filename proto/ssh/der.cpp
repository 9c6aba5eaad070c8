#include "proto/ssh/der.h"

namespace quorate::der {

namespace {

Unexpected<Error> not_der(const std::string& what) {
  return fail(Code::malformed, "the DER: " + what);
}

}  // namespace

Result<ByteView> Reader::value(Tag tag) {
  if (rest_.size() < 2 || !is_at(tag)) return not_der("another type than expected");
  std::size_t size = rest_[1];
  std::size_t header = 2;
  if (size >= 0x80) {
    const std::size_t octets = size & 0x7f;
    if (octets < 1 || octets > 3 || rest_.size() < 2 + octets) return not_der("a bad length");
    size = 0;
    for (std::size_t i = 0; i < octets; ++i) size = size << 8 | rest_[2 + i];
    header += octets;
    if (size < 0x80 || rest_[2] == 0) return not_der("a length in a long form");
  }
  if (rest_.size() - header < size) return not_der("it ends early");
  const ByteView out = rest_.subspan(header, size);
  rest_ = rest_.subspan(header + size);
  return out;
}

Result<ByteView> Reader::magnitude() {
  QUORATE_TRY(const ByteView bytes, value(Tag::integer));
  if (bytes.empty() || (bytes[0] & 0x80) != 0) return not_der("an integer that is negative");
  if (bytes[0] != 0) return bytes;
  if (bytes.size() > 1 && (bytes[1] & 0x80) == 0) return not_der("an integer in a long form");
  return bytes.subspan(1);
}

Status Reader::finish() const {
  return rest_.empty() ? Status(Done{}) : Status(not_der("something follows"));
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
