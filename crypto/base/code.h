// Error codes with stable names and numbers. Programs, exit codes, refusals on the wire and tests
// depend on these codes, so that they need not parse messages.

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace quorate {

// crypto/base/codes.inc lists and explains the enumerators. Codes from 100 up may be sent over the
// wire, and lower codes are local.
enum class Code : std::uint16_t {
#define QUORATE_CODE(name, number) name = (number),
#include "crypto/base/codes.inc"
};

// Returns the code's name as listed in docs/reference/codes.md, such as "nonce_unknown".
std::string_view name(Code code);

// Decodes a number received from a peer. Returns nullopt if it is unknown or below 100.
std::optional<Code> code_of_number(std::uint32_t number);

constexpr std::uint16_t number(Code code) { return static_cast<std::uint16_t>(code); }

}  // namespace quorate
