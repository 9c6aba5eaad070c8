// The stable names and numbers of everything that may go wrong. Programs, exit codes, wire
// refusals and tests depend on these; nobody ever looks inside a message.

#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace quorate {

// Code::malformed = 100 and so on: crypto/base/codes.inc has them all, each with its meaning. From
// 100 on the numbers travel; below they stay on this machine.
enum class Code : std::uint16_t {
#define QUORATE_CODE(name, number) name = (number),
#include "crypto/base/codes.inc"
};

// `malformed`, `nonce_unknown`, ...: the name as in that table and in docs/reference/codes.md.
std::string_view name(Code code);

// The code that travelled as `number` (100 and up), if there is one.
std::optional<Code> code_of_number(std::uint32_t number);

constexpr std::uint16_t number(Code code) { return static_cast<std::uint16_t>(code); }

}  // namespace quorate
