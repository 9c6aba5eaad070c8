// The CRLs that follow from the newest revocation list: one for each X.509 root.

#pragma once

#include <vector>

#include "client/cli/base/signing.h"
#include "client/home/held_trust.h"
#include "client/operations/revocation/revocation_root.h"

namespace quorate::cli {

// For a root's own certificate, which revoking can do without: a node that hangs must not hold that up for each root.
inline constexpr driver::Milliseconds root_certificate_wait{2000};

struct CrlParams {
  std::vector<ceremony::EpochRecord> roots;
  statement::RootId list_root;                    // that `held` follows
  std::vector<statement::RevocationEntry> added;  // to its list, by this command
  Credentials credentials;
  std::string profile;
  std::optional<Path> to;
};

struct RenewedCrls {
  std::string words;
  Json json = Json::array();
  bool has_new = false;
};

// Asks for each CRL that the home lacks, and writes it with the root's certificate into the home's trust folder and `to`. One that
// fails keeps no other from being written. Whom no profile lets ask, in a home that never had that CRL and added nothing to it,
// is only warned: a timer for SSH goes on when somebody makes a root for TLS.
[[nodiscard]] CommandResult<RenewedCrls> renew_crls(Client& client, const home::HeldTrust& held,
                                                    const CrlParams& params);

}  // namespace quorate::cli
