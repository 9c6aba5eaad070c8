// What a member asks of custody when members deal to each other: the one place where those steps
// depend on the root's algorithm. A whole RSA key from a dealer is rsa_receiving.cpp's.

#pragma once

#include "node/ceremony/arithmetic.h"
#include "node/ceremony/held_root.h"
#include "proto/ceremony/message.h"

namespace quorate::node {

// The deals for this node, with all checked that is public. It refers to the ceremony's row and to the root.
struct Received {
  ceremony::Id ceremony;
  ceremony::Proposal proposal;
  frost::Identifier holder;  // this node, in the target
  ByteView sealed_receive_keys;
  const HeldRoot* refreshed;  // the root whose share is added to, or null
  std::vector<layout::Signed> hellos;
  std::vector<layout::Signed> deals;
  std::vector<ceremony::Deal> decoded;
};

struct NewShare {
  ceremony::EpochRecord record;
  store::SealedShare sealed;
};

// `own` is the root that the proposal begins from; null where it creates one. `order` follows from the hellos.
[[nodiscard]] Result<ceremony::Dealt> deal_shares(custody::Custody& custody, Arithmetic& arithmetic,
                                                  const ceremony::Proposal& proposal,
                                                  const std::vector<layout::Signed>& hellos,
                                                  custody::DealOrder order, const HeldRoot* own);

// Both accuse the first dealer who gave this node no share that fits. Checking makes nothing.
[[nodiscard]] Result<std::optional<custody::Accusation>> check_shares(custody::Custody& custody,
                                                                      Arithmetic& arithmetic,
                                                                      const Received& received);
[[nodiscard]] Result<std::variant<NewShare, custody::Accusation>> combine_shares(
    custody::Custody& custody, Arithmetic& arithmetic, const Received& received);

}  // namespace quorate::node
