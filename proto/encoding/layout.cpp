#include "proto/encoding/layout.h"

#include <limits>

#include "crypto/base/invariant.h"
#include "crypto/base/printable.h"

namespace quorate::encoding {
namespace {

bool is_lower_alphanumeric(char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); }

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

bool is_person_name(std::string_view text) {
  std::string plain(text);
  std::ranges::replace_if(plain, [](char c) { return c == '.' || c == '_'; }, '-');
  return is_name(plain);
}

bool is_name(std::string_view text) {
  if (text.empty() || text.size() > 63 || !is_lower_alphanumeric(text.front())) return false;
  return std::ranges::all_of(text, [](char c) { return is_lower_alphanumeric(c) || c == '-'; });
}

Unexpected<Error> Reader::ends_early(std::string_view field) {
  return fail(Code::malformed, "the bytes end inside " + std::string(field));
}

template <typename Integer>
Result<Integer> Reader::big_endian(std::string_view field) {
  if (sizeof(Integer) > left()) return ends_early(field);
  std::uint64_t value = 0;
  for (const std::uint8_t byte : take(sizeof(Integer))) value = value << 8 | byte;
  return static_cast<Integer>(value);
}

Result<std::uint8_t> Reader::u8(std::string_view field) { return big_endian<std::uint8_t>(field); }
Result<std::uint16_t> Reader::u16(std::string_view field) {
  return big_endian<std::uint16_t>(field);
}
Result<std::uint32_t> Reader::u32(std::string_view field) {
  return big_endian<std::uint32_t>(field);
}
Result<std::uint64_t> Reader::u64(std::string_view field) {
  return big_endian<std::uint64_t>(field);
}

Result<ByteView> Reader::raw(std::size_t size, std::string_view field) {
  if (size > left()) return ends_early(field);
  return take(size);
}

Result<std::string> Reader::name(std::string_view field) {
  QUORATE_TRY(std::string text, name_or_empty(field));
  if (text.empty()) return fail(Code::malformed, std::string(field) + " is empty");
  return text;
}

Result<std::string> Reader::name_or_empty(std::string_view field) {
  QUORATE_TRY(const std::uint8_t size, u8(field));
  QUORATE_TRY(const ByteView bytes, raw(size, field));
  std::string text(text_of(bytes));
  if (!text.empty() && !is_name(text)) {
    return fail(Code::malformed,
                std::string(field) + " must be 1 to 63 of a-z, 0-9 and -, not beginning with -");
  }
  return text;
}

Result<std::string> Reader::text(std::size_t limit, std::string_view field) {
  QUORATE_TRY(const std::uint16_t size, u16(field));
  if (size > limit) {
    return fail(Code::too_large, std::string(field) + " has " + std::to_string(size) +
                                     " characters, at most " + std::to_string(limit));
  }
  QUORATE_TRY(const ByteView bytes, raw(size, field));
  if (!is_printable(text_of(bytes))) {
    return fail(Code::malformed, std::string(field) + " must be printable ASCII");
  }
  return std::string(text_of(bytes));
}

Result<ByteView> Reader::blob(std::size_t limit, std::string_view field) {
  QUORATE_TRY(const std::uint32_t size, u32(field));
  if (size > limit) {
    return fail(Code::too_large, std::string(field) + " has " + std::to_string(size) +
                                     " bytes, at most " + std::to_string(limit));
  }
  return raw(size, field);
}

Result<std::uint16_t> Reader::count(std::size_t limit, std::string_view field) {
  QUORATE_TRY(const std::uint16_t items, u16(field));
  if (items > limit) {
    return fail(Code::too_large, std::to_string(items) + " entries in " + std::string(field) +
                                     ", at most " + std::to_string(limit));
  }
  return items;
}

Result<ed25519::Point> Reader::point(std::string_view field) {
  QUORATE_TRY(const ByteView bytes, raw(32, field));
  Result<ed25519::Point> parsed = ed25519::Point::parse(bytes);
  if (!parsed) return fail(Code::malformed, std::string(field) + " is not a point");
  return *parsed;
}

Status Reader::finish(std::string_view subject) const {
  if (!rest_.empty()) {
    return fail(Code::malformed,
                std::to_string(rest_.size()) + " bytes too many after " + std::string(subject));
  }
  return Done{};
}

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

}  // namespace quorate::encoding
