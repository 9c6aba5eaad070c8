#include "proto/ssh/ssh_buffer.h"

#include "crypto/base/printable.h"

namespace quorate::ssh {

Result<std::string> Reader::text(std::size_t limit, std::string_view field) {
  QUORATE_TRY(const ByteView bytes, string(limit, field));
  if (!is_printable(text_of(bytes))) {
    return fail(Code::malformed, std::string(field) + " must be printable ASCII");
  }
  return std::string(text_of(bytes));
}

Result<ByteView> Reader::mpint(std::size_t limit, std::string_view field) {
  // One byte more than the magnitude: the leading 00 that keeps it positive.
  QUORATE_TRY(ByteView bytes, string(limit + 1, field));
  if (bytes.empty()) return bytes;
  if (bytes.front() >= 0x80) {
    return fail(Code::malformed, std::string(field) + " is negative");
  }
  if (bytes.front() == 0) {
    bytes = bytes.subspan(1);
    if (bytes.empty() || bytes.front() < 0x80) {
      return fail(Code::malformed, std::string(field) + " has a needless leading zero");
    }
  }
  if (bytes.size() > limit) {
    return fail(Code::too_large,
                std::string(field) + " is longer than " + std::to_string(limit) + " bytes");
  }
  return bytes;
}

Writer& Writer::u8(std::uint8_t value) {
  out_.u8(value);
  return *this;
}

Writer& Writer::u32(std::uint32_t value) {
  out_.u32(value);
  return *this;
}

Writer& Writer::u64(std::uint64_t value) {
  out_.u64(value);
  return *this;
}

Writer& Writer::raw(ByteView bytes) {
  out_.raw(bytes);
  return *this;
}

Writer& Writer::string(ByteView bytes) {
  out_.blob(bytes);
  return *this;
}

Writer& Writer::mpint(ByteView magnitude) {
  while (!magnitude.empty() && magnitude.front() == 0) magnitude = magnitude.subspan(1);
  const bool looks_negative = !magnitude.empty() && magnitude.front() >= 0x80;
  u32(static_cast<std::uint32_t>(magnitude.size() + (looks_negative ? 1 : 0)));
  if (looks_negative) u8(0);
  return raw(magnitude);
}

}  // namespace quorate::ssh
