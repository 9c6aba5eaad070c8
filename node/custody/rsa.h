// For the callers of Custody::rsa_prove(), and for where an RSA share is sealed.

#pragma once

#include <optional>

#include "crypto/rsa/proof.h"
#include "crypto/rsa/resharing.h"
#include "node/custody/custody.h"

namespace quorate::custody {

struct ProvenPartial {
  Bytes partial;
  std::optional<rsa::Proof> proof;
};

// Root, epoch, holder and verification key.
Place rsa_share_place(const RsaShareRef& share);

struct RsaCombineOrder {
  CeremonyId ceremony;
  RootId root;
  frost::Epoch epoch;        // the target's
  frost::Identifier holder;  // this node, in the target
  Bytes sealed_receive_keys;
  rsa::Change change;
  rsa::SubDeals deals;
  std::optional<RsaShareRef> share{};  // a refresh adds to it
};

}  // namespace quorate::custody
