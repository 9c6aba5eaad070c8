// The PKCS#11 header, tamed. It leaks macros that would rename other people's fields, so it is
// included last, by this module's sources only, and never by a header that others see.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <p11-kit/pkcs11.h>

#undef iv_ptr
#undef iv_len
#undef iv_bits
#undef aad_ptr
#undef aad_len
#undef tag_bits
#undef hash_alg
#undef mgf
#undef source
#undef source_data
#undef source_data_len
#undef counter_bits
#undef cb
#undef shared_data
#undef shared_data_len
#undef public_data
#undef public_data_len
#undef string_data
#undef string_data_len
#undef data_params
#undef kdf

namespace quorate::custody::pkcs11 {

// Of PKCS#11 2.40; the header has no name for it.
inline constexpr CK_ATTRIBUTE_TYPE cka_copyable = 0x171;

// What Module::functions() and Config::shim pass on.
inline CK_FUNCTION_LIST& table(void* functions) {
  return *static_cast<CK_FUNCTION_LIST*>(functions);
}

// Blank-padded fields of the token's description.
template <std::size_t n>
std::string padded_text(const unsigned char (&field)[n]) {
  const std::string_view text(reinterpret_cast<const char*>(field), n);
  const std::size_t last = text.find_last_not_of(std::string_view(" \0", 2));
  return std::string(text.substr(0, last == std::string_view::npos ? 0 : last + 1));
}

// The standard takes pointers to bytes that it only reads without saying const.
inline CK_BYTE* unconst(const std::uint8_t* bytes) { return const_cast<CK_BYTE*>(bytes); }

}  // namespace quorate::custody::pkcs11
