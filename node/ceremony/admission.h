// Whether a proposal fits what this node has of its root. Asked before each message of a ceremony:
// another one may have ended meanwhile, and a deal from another epoch's share would be proof of guilt.
// `own` is the root of the proposal's name, or null.

#pragma once

#include "node/ceremony/held_root.h"
#include "node/config/config.h"

namespace quorate::node {

// Of who receives a share. Fails with `root_exists`, `root_retired`, `base_differs`, `epoch_used`,
// `io`.
[[nodiscard]] Status check_may_receive(store::Store& store, const HeldRoot* own,
                                       const ceremony::Proposal& proposal);

// A dealer may bring a key that he has dealt before. Fails with `deal_invalid`, `io`.
[[nodiscard]] Status check_key_is_new(store::Store& store, const ceremony::EpochRecord& dealt);

// Of who deals, or adds to, the share that it has: the base is its record, byte for byte. Fails
// with `base_differs`, `handover_pending`, and as HeldRoot::check_share() does.
[[nodiscard]] Status check_has_base(const HeldRoot* own, const ceremony::Proposal& proposal);

// A refresh takes no operator's word, and its certificate can be withheld: with a greater epoch than
// a reshare of the same base it would bring back whom that has evicted. So a node does not deal in
// a reshare below what it has confirmed, and joins no such refresh while its deal can still be used.
// Fails with `epoch_used`, `io`.
[[nodiscard]] Status check_no_rival(store::Store& store, const ceremony::Proposal& proposal,
                                    std::uint64_t now_s);

// Of a refresh that no administrator signed. A client that abuses it gets one for each
// `refresh_every`: it can't repeat it by old dates, fill tokens and disks, or outrun a reshare.
// Fails with `administrators_missing`, and says why they are needed.
[[nodiscard]] Status check_timed_refresh(const config::NodeConfig& config, const HeldRoot& own,
                                         const ceremony::Proposal& proposal, std::uint64_t now_s);

// Of what this node stored itself: `io` where it does not decode.
[[nodiscard]] Result<ceremony::Proposal> stored_proposal(ByteView bytes);
[[nodiscard]] Result<ceremony::EpochRecord> stored_record(ByteView bytes);

}  // namespace quorate::node
