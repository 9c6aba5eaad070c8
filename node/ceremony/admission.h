// Decides whether this node may take part in a ceremony. The free functions check that a proposal
// is consistent with the node's state, and `ConsentCheck` that the right people authorized it.
//
// The state is checked again before each message, because another ceremony may have changed the
// root in the meantime. A deal computed from another epoch's share would be signed proof that this
// node is faulty.
//
// Throughout, `own` is this node's root with the name in the proposal, or null if it has none. A
// proposal's "base" is the epoch that it starts from, and its "target" the epoch that it creates.

#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "node/ceremony/held_root.h"
#include "node/config/config.h"
#include "node/revocation/trust_store.h"
#include "node/store/ceremonies.h"
#include "proto/ceremony/proposal.h"

namespace quorate::node {

// Checks that this node may receive a share: the proposal must not conflict with an existing root
// or with a ceremony that the node has confirmed. Fails with `root_exists`, `root_retired`,
// `base_differs`, `epoch_used` or `io`.
Status check_may_receive(store::Store& store, const StoredRoot* own,
                         const ceremony::Proposal& proposal);

// Checks that no root or confirmed ceremony on this node has the dealt key, since a dealer could
// submit a key that it has dealt before. Fails with `deal_invalid` or `io`.
Status check_key_is_new(store::Store& store, const ceremony::EpochRecord& dealt);

// Checks that this node may deal from its share or refresh it: the share must be usable, and the
// proposal's base must equal the node's record exactly. Fails with `base_differs`,
// `handover_pending`, or an error of `StoredRoot::check_share()`.
Status check_has_base(const StoredRoot* own, const ceremony::Proposal& proposal);

// Keeps a refresh from undoing a reshare of the same base.
//
// A refresh needs no operator's approval, and its signed transcript can be withheld and delivered
// later. If it outranked the reshare, it would reinstate the members that the reshare removed. So a
// node refuses a reshare if it has confirmed a refresh with an equal or greater epoch. It also
// refuses such a refresh while its deal or confirm for a reshare can still be used.
//
// Fails with `epoch_used` or `io`.
Status check_no_rival(store::Store& store, const ceremony::Proposal& proposal, std::uint64_t now_s);

// Checks a timed refresh, which is one that no administrator signed. It must be due, advance the
// epoch by exactly one, and be valid for a day, with at least half of that left. A malicious client
// thus gets only one refresh per `refresh_every`. It can't get more by backdating, fill tokens and
// disks, or jump past a reshare's epoch.
//
// Fails with `administrators_missing`, and a message that names the unmet condition.
Status check_timed_refresh(const config::NodeConfig& config, const StoredRoot& own,
                           const ceremony::Proposal& proposal, std::uint64_t now_s);

// These decode values from the node's own database. Invalid data means damage, and fails with `io`.
Result<ceremony::Proposal> stored_proposal(ByteView bytes);
Result<ceremony::EpochRecord> stored_record(ByteView bytes);

// Verifies the SSH signatures with which people approve or reject a ceremony. A signer counts if
// node.toml gives them the required role, and no revocation list on the node names them or their
// key.
//
// On a node that follows a root, the members of the shared group `operators` also count as
// administrators. If an approval depends on them, which `proposer()` detects, the node opens the
// ceremony only once its own operator has accepted too. Removal is different:
// `Activation::give_share_up()` requires deals from a threshold of members, but does not wait for
// the node's own operator.
class ConsentCheck {
 public:
  // Returns the name of the member of `operators` who has this key, if any.
  using FindOperator = std::function<std::optional<std::string>(const ssh::PublicKey&)>;

  // `config` and `trust_store` must outlive this object.
  ConsentCheck(const config::NodeConfig& config, revocation::TrustStore& trust_store,
               FindOperator find_operator)
      : config_(config), trust_store_(trust_store), find_operator_(std::move(find_operator)) {}

  // Checks that at least `administrators_needed` distinct administrators signed `body`. Keys that
  // `signer()` maps to one name count once. Every signature must be valid. An unknown or revoked
  // signer is tolerated but not counted, since the signer may be another member's administrator.
  //
  // Returns a consent for every signature, counted or not. If too few count, it fails with
  // `key_unknown` or `revoked` if such a signer was skipped, and otherwise with
  // `administrators_missing`. A bad signature fails with its own error, such as
  // `signature_invalid`.
  Result<std::vector<store::Consent>> administrators(std::string_view name_space, ByteView body,
                                                     const std::vector<Bytes>& signatures) const;

  // Returns the first signer in `consents` who is in the shared group `operators`. Returns nothing
  // if there is none, or if `administrators_needed` of the administrators in node.toml signed, so
  // that the approval does not depend on that group.
  std::optional<std::string> proposer(const std::vector<store::Consent>& consents) const;

  // Verifies that this node's own operator signed `id`. Fails with `io`, or with `operator_missing`
  // and a message that says how to approve.
  Result<store::Consent> own_operator(const ceremony::Id& id, ByteView signature) const;

  // Verifies that an administrator in node.toml, or this node's own operator, signed a rejection of
  // `id`. Fails with `administrators_missing` if the signer has neither role, or as `signer()`
  // does.
  Status rejection(const ceremony::Id& id, ByteView signature) const;

 private:
  Result<std::string> signer(std::string_view name_space, ByteView message, ByteView blob) const;

  const config::NodeConfig& config_;
  revocation::TrustStore& trust_store_;
  FindOperator find_operator_;
};

}  // namespace quorate::node
