// The PKCS#11 header defines macros with common names, which would rename unrelated fields and
// variables. This wrapper undefines them and adds a few helpers. Include it last, only from this
// module's source files, and never from a header that other modules use.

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

// `CKA_COPYABLE` from PKCS#11 2.40, which the header does not define.
inline constexpr CK_ATTRIBUTE_TYPE cka_copyable = 0x171;

// Restores the type of the opaque pointer from `Module::functions()` or `Config::shim`.
inline CK_FUNCTION_LIST& table(void* functions) {
  return *static_cast<CK_FUNCTION_LIST*>(functions);
}

// Converts a fixed-width PKCS#11 text field to a string, without trailing blanks and NULs.
template <std::size_t n>
std::string padded_text(const unsigned char (&field)[n]) {
  const std::string_view text(reinterpret_cast<const char*>(field), n);
  const std::size_t last = text.find_last_not_of(std::string_view(" \0", 2));
  return std::string(text.substr(0, last == std::string_view::npos ? 0 : last + 1));
}

// Casts away `const`, because PKCS#11 declares even its read-only buffers as mutable.
inline CK_BYTE* unconst(const std::uint8_t* bytes) { return const_cast<CK_BYTE*>(bytes); }

}  // namespace quorate::custody::pkcs11
