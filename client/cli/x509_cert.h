// `quorate x509-cert`: issues and renews TLS certificates.

#pragma once

#include "client/cli/arguments.h"

namespace quorate::cli {

void add_x509_cert(CLI::App& program, Chosen& chosen);

}  // namespace quorate::cli
