// One operator's proposal or approval of a change, from the inboxes to the count of its holders.
// That a removal holds rests on this order:
//
//   1. carry changes between the nodes, so that all judge by the same heads
//   2. leave the request with the root's members, and collect the other operators' approvals
//   3. if t members are ready, have it signed and publish it
//   4. ask each node whether it applies the change, and only then for its epochs and hand-overs
//
// The client stores nothing. After a crash or a shortfall, the same call goes on where it ended.

#pragma once

#include "client/changes/change_exchange.h"
#include "client/revocation/revoking.h"
#include "client/signing/pending_requests.h"

namespace quorate::changes {

// What the members' inboxes say of the changes whose request ids begin with `digits`, the oldest
// first. Without digits, of those that are not signed.
std::vector<signing::PendingSummary> list_proposals(home::Nodes& nodes,
                                                    const ChangeExchange& exchange,
                                                    const ceremony::EpochRecord& root,
                                                    const std::string& digits);

// The request for the change with this request id, without approvals. One inbox is enough, because
// the statement names the key that must have signed it. `exchange` has carried. None: no member
// shows it.
std::optional<statement::Request> find_proposal(home::Nodes& nodes, const ChangeExchange& exchange,
                                                const signing::PendingId& id);

// Whether an operator who wants the same change should approve this proposal of another, in place
// of making their own. A hostile proposer could otherwise block the change with a request that some
// inboxes refuse, or that expires before `needed_until_s`.
bool is_safe_to_join(const signing::PendingSummary& proposal, const ChangeExchange& exchange,
                     const ceremony::EpochRecord& root, std::uint64_t needed_until_s);

// What approve() needs of the program around it.
struct ApprovalContext {
  ceremony::EpochRecord root;
  std::uint64_t now_s;
  home::TakeSnapshot take_snapshot;
  // Returns the root's Ed25519 signature, verified.
  std::function<Result<Bytes>(const statement::Request&)> sign;
};

struct ApprovalOutcome {
  // The members that still lack their operator's approval, by name. Empty once the change is
  // signed.
  std::vector<std::string> waiting = {};
  std::size_t lacking = 0;  // how many of those are needed
  // For each root, once the change is signed. Operators must not rely on it unless is_in_force().
  std::vector<revocation::Holders> holders = {};

  bool is_in_force() const;
};

// `request` is for a change, and has this operator's signature as proposer or approver. Fails with
// a member's reason if fewer than t keep the request, and as `sign` and `take_snapshot` do.
Result<ApprovalOutcome> approve(home::Nodes& nodes, ChangeExchange& exchange,
                                const ApprovalContext& context, const statement::Request& request);

// Step 4 alone, for names whose heads `exchange` has fetched.
Result<std::vector<revocation::Holders>> count_holders_of_heads(
    home::Nodes& nodes, ChangeExchange& exchange, const home::TakeSnapshot& take_snapshot,
    const std::vector<std::string>& names);

}  // namespace quorate::changes
