#include "proto/encoding/writer.h"

#include <algorithm>
#include <limits>

#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"

namespace quorate::layout {
namespace {

// Most of what is written fits, and growing from one byte would allocate eight times.
constexpr std::size_t first_capacity = 192;

template <typename Integer>
ByteArray<sizeof(Integer)> big_endian(Integer value) {
  ByteArray<sizeof(Integer)> out{};
  for (std::size_t i = 0; i < out.size(); ++i)
    out[i] = static_cast<std::uint8_t>(value >> (8 * (out.size() - 1 - i)));
  return out;
}

}  // namespace

Writer& Writer::u8(std::uint8_t value) { return raw(big_endian(value)); }
Writer& Writer::u16(std::uint16_t value) { return raw(big_endian(value)); }
Writer& Writer::u32(std::uint32_t value) { return raw(big_endian(value)); }
Writer& Writer::u64(std::uint64_t value) { return raw(big_endian(value)); }

Writer& Writer::raw(ByteView bytes) {
  if (out_.capacity() == 0) out_.reserve(std::max(first_capacity, bytes.size()));
  append(out_, bytes);
  return *this;
}

Writer& Writer::str(std::string_view text) {
  QUORATE_INVARIANT(text.size() <= std::numeric_limits<std::uint8_t>::max());
  return u8(static_cast<std::uint8_t>(text.size())).raw(bytes_of(text));
}

Writer& Writer::text(std::string_view printable) {
  QUORATE_INVARIANT(printable.size() <= std::numeric_limits<std::uint16_t>::max());
  QUORATE_INVARIANT(is_printable(printable));
  return u16(static_cast<std::uint16_t>(printable.size())).raw(bytes_of(printable));
}

Writer& Writer::blob(ByteView bytes) {
  QUORATE_INVARIANT(bytes.size() <= std::numeric_limits<std::uint32_t>::max());
  return u32(static_cast<std::uint32_t>(bytes.size())).raw(bytes);
}

Writer& Writer::count(std::size_t items) {
  QUORATE_INVARIANT(items <= std::numeric_limits<std::uint16_t>::max());
  return u16(static_cast<std::uint16_t>(items));
}

}  // namespace quorate::layout
