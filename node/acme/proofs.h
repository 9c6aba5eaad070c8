// Whether what a server answered is the proof, for each method. All fail with `proof_absent`, and
// repeat nothing of the answer. `from` is the address that answered, `owner` the records' name.

#pragma once

#include <string>

#include "crypto/base/result.h"
#include "node/acme/look.h"
#include "proto/acme/answer.h"

namespace quorate::validation {

// RFC 8555 section 8.3.
[[nodiscard]] Status check_page(const Task& task, const probe::Page& page, const std::string& from);
// RFC 8555 section 8.4, and `dns-persist-01`.
[[nodiscard]] Status check_texts(const Task& task, const probe::Texts& texts,
                                 const std::string& owner);
// RFC 8737 section 3, and RFC 8738 section 6.
[[nodiscard]] Status check_presented(const Task& task, const probe::Presented& presented,
                                     const std::string& from);

}  // namespace quorate::validation
