// Whether a proposal fits what this node has of its root. Asked before each message of a ceremony:
// another one may have ended meanwhile, and a deal from another epoch's share would be proof of guilt.
// `own` is the root of the proposal's name, or null.

#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "node/ceremony/held_root.h"
#include "node/config/config.h"
#include "node/revocation/held_trust.h"
#include "node/store/ceremonies.h"
#include "proto/ceremony/proposal.h"

namespace quorate::node {

// Of who receives a share. Fails with `root_exists`, `root_retired`, `base_differs`, `epoch_used`,
// `io`.
Status check_may_receive(store::Store& store, const HeldRoot* own,
                         const ceremony::Proposal& proposal);

// A dealer may bring a key that he has dealt before. Fails with `deal_invalid`, `io`.
Status check_key_is_new(store::Store& store, const ceremony::EpochRecord& dealt);

// Of who deals, or adds to, the share that it has: the base is its record, byte for byte. Fails
// with `base_differs`, `handover_pending`, and as HeldRoot::check_share() does.
Status check_has_base(const HeldRoot* own, const ceremony::Proposal& proposal);

// A refresh takes no operator's word, and its certificate can be withheld: with a greater epoch than
// a reshare of the same base it would bring back whom that has evicted. So a node does not deal in
// a reshare below what it has confirmed, and joins no such refresh while its deal can still be used.
// Fails with `epoch_used`, `io`.
Status check_no_rival(store::Store& store, const ceremony::Proposal& proposal, std::uint64_t now_s);

// Of a refresh that no administrator signed. A client that abuses it gets one for each
// `refresh_every`: it can't repeat it by old dates, fill tokens and disks, or outrun a reshare.
// Fails with `administrators_missing`, and says why they are needed.
Status check_timed_refresh(const config::NodeConfig& config, const HeldRoot& own,
                           const ceremony::Proposal& proposal, std::uint64_t now_s);

// Of what this node stored itself: `io` where it does not decode.
Result<ceremony::Proposal> stored_proposal(ByteView bytes);
Result<ceremony::EpochRecord> stored_record(ByteView bytes);

// Whose word starts a ceremony, and whose word ends one: persons of node.toml who are on no
// revocation list that the node holds.

//
// At a node that follows a root, the members of `operators` also count as administrators. Whatever
// rests on them must wait for the node's own operator.
class ConsentCheck {
 public:
  // The name under which a key is in `operators`.
  using FindOperator = std::function<std::optional<std::string>(const ssh::PublicKey&)>;

  // The first two outlive the object.
  ConsentCheck(const config::NodeConfig& config, trust::HeldTrust& held_trust,
               FindOperator find_operator)
      : config_(config), held_trust_(held_trust), find_operator_(std::move(find_operator)) {}

  // Did as many distinct administrators sign these bytes as the configuration says? Two keys of one
  // person are one administrator. Each signature must hold; one by a stranger, who may be the
  // administrator of another member, does not count. Fails with `administrators_missing`, or with
  // why one did not count: `key_unknown`, `revoked`; `signature_invalid`, ...
  Result<std::vector<store::Consent>> administrators(std::string_view name_space, ByteView body,
                                                     const std::vector<Bytes>& signatures) const;

  // The first member of `operators` among these consents, unless the node's own administrators suffice.
  std::optional<std::string> proposer(const std::vector<store::Consent>& consents) const;

  // The word of this node's own operator, over the id. Fails with `operator_missing`, which says
  // what is to be done; `io`.
  Result<store::Consent> own_operator(const ceremony::Id& id, ByteView signature) const;

  // By an administrator, or by this node's own operator. Fails with `administrators_missing`.
  Status rejection(const ceremony::Id& id, ByteView signature) const;

 private:
  Result<std::string> signer(std::string_view name_space, ByteView message, ByteView blob) const;

  const config::NodeConfig& config_;
  trust::HeldTrust& held_trust_;
  FindOperator find_operator_;
};

}  // namespace quorate::node
