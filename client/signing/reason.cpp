#include "client/signing/reason.h"

#include "crypto/base/code.h"
#include "crypto/base/printable.h"
#include "proto/ledger/veil.h"

namespace quorate::coordinator {

std::string fit_to_show(std::string_view said) {
  return printable(said).substr(0, record::reason_limit);
}

std::string code_name(std::uint32_t code) {
  const std::optional<Code> known = code_of_number(code);
  return known ? std::string(name(*known)) : std::to_string(code);
}

}  // namespace quorate::coordinator
