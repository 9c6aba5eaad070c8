// SSH's wire format (RFC 4251 section 5): big-endian integers, strings with a u32 length, and
// mpints in their one shortest form.
//
// The Reader can't look past its field, knows every limit before it reads, and finish() refuses
// trailing bytes. Its views point into the bytes it was made from; the caller keeps those alive.
// Errors: `malformed` where the bytes end early or have a form that no Writer makes, `too_large`
// where a length exceeds the caller's limit. The message names the field.

#pragma once

#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/encoding/layout.h"

namespace quorate::ssh {

// For a field that is bounded by bytes whose size was checked already: what claims to be longer
// than they are is `malformed`, as any other broken layout.
constexpr std::size_t no_limit = 0xffffffff;

// Integers and strings are those of our own layout. Texts are not: theirs have a longer length.
class Reader : private encoding::Reader {
 public:
  explicit Reader(ByteView bytes) : encoding::Reader(bytes) {}

  using encoding::Reader::finish;
  using encoding::Reader::left;
  using encoding::Reader::raw;
  using encoding::Reader::u32;
  using encoding::Reader::u64;
  using encoding::Reader::u8;

  // `field` is what the message calls it: "the key id".
  Result<ByteView> string(std::size_t limit, std::string_view field) { return blob(limit, field); }
  // A string of printable ASCII (20..7e), so that nothing shown to people can move the cursor.
  Result<std::string> text(std::size_t limit, std::string_view field);
  // The magnitude without leading zeros, empty for zero. Refuses negative numbers and long forms.
  Result<ByteView> mpint(std::size_t limit, std::string_view field);
};

// The caller keeps the limits: a string of 2^32 bytes is a mistake of ours (QUORATE_INVARIANT).
class Writer {
 public:
  Writer() = default;
  explicit Writer(std::size_t expected_size) : out_(expected_size) {}

  Writer& u8(std::uint8_t value);
  Writer& u32(std::uint32_t value);
  Writer& u64(std::uint64_t value);
  Writer& raw(ByteView bytes);  // no length in front
  Writer& string(ByteView bytes);
  Writer& text(std::string_view characters) { return string(bytes_of(characters)); }
  Writer& mpint(ByteView magnitude);  // big-endian; leading zeros are dropped

  const Bytes& bytes() const& { return out_.bytes(); }
  Bytes bytes() && { return std::move(out_).bytes(); }

 private:
  encoding::Writer out_;
};

}  // namespace quorate::ssh
