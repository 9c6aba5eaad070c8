// Whose word starts a ceremony, and whose word ends one: persons of node.toml who are on no
// revocation list that the node holds.

#pragma once

#include <string_view>
#include <vector>

#include "node/config/config.h"
#include "node/revocation/held_trust.h"
#include "node/store/consents.h"
#include "proto/ceremony/proposal.h"

namespace quorate::node {

class ConsentCheck {
 public:
  // Both outlive the object.
  ConsentCheck(const config::NodeConfig& config, trust::HeldTrust& held_trust)
      : config_(config), held_trust_(held_trust) {}

  // Did as many distinct administrators sign these bytes as the configuration says? Two keys of one
  // person are one administrator. Each signature must hold; one by a stranger, who may be the
  // administrator of another member, does not count. Fails with `administrators_missing`, or with
  // why one did not count: `key_unknown`, `revoked`; `signature_invalid`, ...
  [[nodiscard]] Result<std::vector<store::Consent>> administrators(
      std::string_view name_space, ByteView body, const std::vector<Bytes>& signatures) const;

  // The word of this node's own operator, over the id. Fails with `operator_missing`, which says
  // what is to be done; `io`.
  [[nodiscard]] Result<store::Consent> own_operator(const ceremony::Id& id,
                                                    ByteView signature) const;

  // By an administrator, or by this node's own operator. Fails with `administrators_missing`.
  [[nodiscard]] Status rejection(const ceremony::Id& id, ByteView signature) const;

 private:
  [[nodiscard]] Result<std::string> signer(std::string_view name_space, ByteView message,
                                           ByteView blob) const;

  const config::NodeConfig& config_;
  trust::HeldTrust& held_trust_;
};

}  // namespace quorate::node
