// Distinguished names, in DER: RFC 5280 section 4.1.2.4.

#pragma once

#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::x509 {

inline constexpr std::size_t subject_limit = 1024;

// Of a root: exactly one SEQUENCE of one or more SETs of {OID, string}. Two values that passed for one would shift the
// fields behind them in every certificate. `malformed`, `too_large`.
[[nodiscard]] Status check_subject(ByteView subject);

// One RDN each, as UTF8String, organizations first. An empty common name is left out.
Bytes subject_of(const std::vector<std::string>& organizations, const std::string& common_name);

// `O=Corp Example, CN=Root 1`, in the order of the bytes, with RFC 2253's escapes: printable ASCII.
std::string subject_text(ByteView subject);

// As verifiers compare them: whatever the case, the blanks and the types of string.
bool is_same_subject(ByteView a, ByteView b);

}  // namespace quorate::x509
