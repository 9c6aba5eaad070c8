// The one binary layout of all that is hashed or signed: its reader and its writer.

#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "crypto/ed25519/point.h"

namespace quorate::encoding {

// Reads the layout of docs/protocol/README.md, "One encoding". Cannot look past its field, knows
// every limit before it reads, and finish() refuses trailing bytes. Views point into the bytes that
// the Reader was made from; the caller keeps those alive.
//
// Errors: `malformed` where the bytes end early or have a form no Writer makes, `too_large` where
// a length or count exceeds the limit given by the caller. The message names the field.

class Reader {
 public:
  explicit Reader(ByteView bytes) : rest_(bytes) {}

  // `field` is what the message calls it: "not_before".
  Result<std::uint8_t> u8(std::string_view field);
  Result<std::uint16_t> u16(std::string_view field);
  Result<std::uint32_t> u32(std::string_view field);
  Result<std::uint64_t> u64(std::string_view field);
  Result<ByteView> raw(std::size_t size, std::string_view field);
  // A name: u8 length, `[a-z0-9][a-z0-9-]{0,62}`.
  Result<std::string> name(std::string_view field);
  // As name(), or of length 0.
  Result<std::string> name_or_empty(std::string_view field);
  // u16 length, printable ASCII (20..7e).
  Result<std::string> text(std::size_t limit, std::string_view field);
  // u32 length.
  Result<ByteView> blob(std::size_t limit, std::string_view field);
  // u16: how many items the list has.
  Result<std::uint16_t> count(std::size_t limit, std::string_view field);
  Result<ed25519::Point> point(std::string_view field);

  template <std::size_t n>
  Result<ByteArray<n>> array(std::string_view field) {
    if (n > left()) return ends_early(field);
    ByteArray<n> out;
    std::copy_n(take(n).data(), n, out.data());
    return out;
  }

  std::size_t left() const { return rest_.size(); }
  Status finish(std::string_view subject) const;

 private:
  [[gnu::cold]] static Unexpected<Error> ends_early(std::string_view field);
  // At most left(). Ledgers have millions of fields, so this makes no Result.
  ByteView take(std::size_t size) {
    const ByteView bytes = rest_.first(size);
    rest_ = rest_.subspan(size);
    return bytes;
  }
  template <typename Integer>
  Result<Integer> big_endian(std::string_view field);

  ByteView rest_;
};

// `[a-z0-9][a-z0-9-]{0,62}`: roots, purposes, profiles, nodes, quorums.
bool is_name(std::string_view text);
inline constexpr std::string_view name_rule = "1 to 63 of a-z, 0-9 and -, not beginning with -";
// The same, with the dots and underscores that accounts have: people and their clients.
bool is_person_name(std::string_view text);

// Writes the layout of docs/protocol/README.md, "One encoding": integers big-endian, fixed sizes,
// counted lists; one encoding for each value by construction. The caller keeps the limits:
// exceeding one here is a mistake of ours (QUORATE_INVARIANT), never something a peer can cause.

class Writer {
 public:
  Writer() = default;
  // Allocates once, where no more than `expected_size` bytes are written.
  explicit Writer(std::size_t expected_size) { out_.reserve(expected_size); }

  Writer& u8(std::uint8_t value);
  Writer& u16(std::uint16_t value);
  Writer& u32(std::uint32_t value);
  Writer& u64(std::uint64_t value);
  Writer& raw(ByteView bytes);               // no length in front: the size is fixed by the layout
  Writer& str(std::string_view text);        // u8 length, at most 255 bytes
  Writer& text(std::string_view printable);  // u16 length, printable ASCII
  Writer& blob(ByteView bytes);              // u32 length
  Writer& count(std::size_t items);          // u16, in front of a list

  const Bytes& bytes() const& { return out_; }
  Bytes bytes() && { return std::move(out_); }

 private:
  Bytes out_;
};

}  // namespace quorate::encoding
