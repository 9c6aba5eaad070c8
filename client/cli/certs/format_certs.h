// Certificates as a table, and as JSON.

#pragma once

#include "client/certs/certificate.h"
#include "client/cli/base/console.h"

namespace quorate::cli {

// With a line of headings; empty if there are none.
std::string formatted(const std::vector<certs::Certificate>& certificates);
Json json_of(const std::vector<certs::Certificate>& certificates);

}  // namespace quorate::cli
