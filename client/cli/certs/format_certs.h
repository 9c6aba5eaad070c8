// Certificates as a table, and as JSON.

#pragma once

#include "client/cli/base/long_result.h"
#include "client/revocation/certificate.h"

namespace quorate::cli {

// The table, with a line of headings unless it is empty; or the member `certificates`. Fails with `io`.
[[nodiscard]] Status write_certificates(const spill::Sorted<certs::Certificate>& certificates,
                                        LongResult& out);

}  // namespace quorate::cli
