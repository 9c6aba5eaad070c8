// What the front end's status page and metrics say beside its quorums: docs/reference/metrics.md.

#pragma once

#include <optional>
#include <string>

#include "client/acme/core.h"
#include "proto/status/overview.h"

namespace quorate::front_end {

// Of the certificate that the front end itself shows.
struct ShownCertificate {
  std::optional<x509::Validity> validity;  // none: it has none, or speaks no TLS
  std::string problem;                     // why it has no newer one; else empty
};

// Adds to the overview's extras.
void show(const Snapshot& snapshot, const ShownCertificate& own, status::Overview& overview);

}  // namespace quorate::front_end
