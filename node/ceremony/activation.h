// The last step of a ceremony: acting on its `ceremony::SignedTranscript`.
//
// Activating an epoch destroys the node's previous share, and the transcript comes from an
// untrusted client. Valid signatures prove only who signed, not that anybody holds a new share. Two
// rules keep a fabricated transcript from destroying a share:
//
// - A member of the new epoch replaces its share only if it has stored its own confirm, and the new
//   share, for exactly this transcript.
// - A node that the new epoch excludes gives up its share only if enough administrators signed the
//   proposal and a threshold of its quorum dealt. Members of the shared group `operators` count as
//   administrators (see `ConsentCheck`), and the node's own operator is not asked. For a limited
//   time after a reshare, the previous quorum qualifies too (see `who_may_evict()`).
//
// This header is internal to node/ceremony.

#pragma once

#include "node/ceremony/context.h"
#include "node/ceremony/shares.h"

namespace quorate::node {

class Activation {
 public:
  Activation(const ed25519::SigningKey& identity, store::Store& store, custody::Custody& custody,
             Journal& journal, const ConsentCheck& consent, StoredRoots& roots,
             Arithmetic& arithmetic, CeremonyContext& context)
      : identity_(identity),
        store_(store),
        custody_(custody),
        journal_(journal),
        consent_(consent),
        roots_(roots),
        arithmetic_(arithmetic),
        context_(context) {}

  // Processes a signed transcript. Returns "active" if this node is a member of its epoch,
  // "removed" if it is not, or "superseded" if the node has already moved past that epoch. The call
  // may be repeated, and is accepted even after the proposal has expired.
  CeremonyReply on(const ceremony::call::Activate& call);

 private:
  using Proposal = ceremony::Proposal;
  using EpochRecord = ceremony::EpochRecord;
  struct Certified;

  CeremonyReply supersede(const Certified& certified);
  Status check_is_for_own_root(const Certified& certified);
  Result<std::vector<ceremony::MemberSet>> who_may_evict(const Certified& certified);
  CeremonyReply activate_member(const Certified& certified, CeremonyRow row);
  CeremonyReply give_share_up(const Certified& certified, CeremonyRow row);
  Status write_epoch(const Certified& certified, const EpochRecord& record, CeremonyRow row);

  // Updates the hand-over state for a new epoch. Must run while `roots_` still has the old epoch.
  Status write_handover(const Proposal& proposal, const EpochRecord& record);
  // Returns true if the node moved past this reshare without seeing its signed transcript, but held
  // a share of its base to the end, and so could give a hand-over note for it.
  Result<bool> has_skipped_handover(const Proposal& proposal, const EpochRecord& claimed);
  Status write_skipped_handover(const Proposal& proposal, const EpochRecord& record);

  const ed25519::SigningKey& identity_;
  store::Store& store_;
  custody::Custody& custody_;
  Journal& journal_;
  const ConsentCheck& consent_;
  StoredRoots& roots_;
  Arithmetic& arithmetic_;
  CeremonyContext& context_;
};

}  // namespace quorate::node
