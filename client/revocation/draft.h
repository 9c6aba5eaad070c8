// The file that next_bundle() reads, to begin with: what the newest bundle says, or, where there is
// none, the roots that this client knows.

#pragma once

#include <string>
#include <vector>

#include "proto/attestation/trust_chain.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::trust {

// `operator_name` is written where nobody has said who runs a root. Known roots that the bundle
// does not have stand there as comments; those that it has, with threshold and members as `known`
// has them now.
std::string draft(const attestation::TrustChain::Link* before,
                  const std::vector<ceremony::EpochRecord>& known,
                  const std::string& operator_name);

// The same of a bundle that somebody else wrote, to be read before it is signed: printable ASCII in
// lines, so that nothing in it moves the cursor or looks like something else.
std::string on_screen(const attestation::TrustChain::Link& proposed);

}  // namespace quorate::trust
