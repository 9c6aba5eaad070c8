// For the callers of Custody::rsa_prove(), and for where an RSA share is sealed.

#pragma once

#include <optional>

#include "crypto/rsa/proof.h"
#include "node/custody/custody.h"

namespace quorate::custody {

struct ProvenPartial {
  Bytes partial;
  std::optional<rsa::Proof> proof;
};

// Root, epoch, holder and verification key.
Place rsa_share_place(const RsaShareRef& share);

}  // namespace quorate::custody
