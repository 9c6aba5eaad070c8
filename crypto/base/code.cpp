#include "crypto/base/code.h"

#include "crypto/base/invariant.h"

namespace quorate {

// Both functions expand the table into a switch, so a duplicate number is a compile error.
// Formatting is disabled because it would join each #include to the preceding macro.
// clang-format off

std::string_view name(Code code) {
  switch (code) {
#define QUORATE_CODE(name, number) case Code::name: return #name;
#include "crypto/base/codes.inc"
  }
  QUORATE_INVARIANT(false);
}

std::optional<Code> code_of_number(std::uint32_t number_on_the_wire) {
  if (number_on_the_wire < 100) return std::nullopt;
  switch (number_on_the_wire) {
#define QUORATE_CODE(name, number) case number: return Code::name;
#include "crypto/base/codes.inc"
    default: return std::nullopt;
  }
}

// clang-format on

}  // namespace quorate
