// When the servers' certificates end, in the text format of Prometheus.
//
//   quorate_issued_certificate_end_seconds{root,kind,name,who}   one series for each kind and name
//   quorate_issued_certificate_start_seconds                     the same labels
//   quorate_issued_certificates_complete                         0 if certificates may be missing

#pragma once

#include <string>

#include "client/revocation/inventory.h"

namespace quorate::certs {

// Each name of a server or issuing CA has its newest certificate that has not ended and is not revoked.
// One that is not confirmed, or has not begun, counts only where there is no other.
// Fails with `io`.
[[nodiscard]] Result<std::string> metrics(const Listing& listing, std::uint64_t now_s);

}  // namespace quorate::certs
