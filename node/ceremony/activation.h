// What a certificate may do. It proves who signed, not that anybody has a share; so a node takes an
// epoch on only for the confirm that it has stored, and gives its share up only on the word of its
// administrators and of its own quorum. Inside node/ceremony only.

#pragma once

#include "node/ceremony/context.h"
#include "node/ceremony/shares.h"

namespace quorate::node {

class Activation {
 public:
  Activation(const ed25519::SigningKey& identity, store::Store& store, custody::Custody& custody,
             Journal& journal, const ConsentCheck& consent, HeldRoots& roots,
             Arithmetic& arithmetic, CeremonyContext& context)
      : identity_(identity),
        store_(store),
        custody_(custody),
        journal_(journal),
        consent_(consent),
        roots_(roots),
        arithmetic_(arithmetic),
        context_(context) {}

  CeremonyReply on(const ceremony::ask::Activate& ask);

 private:
  using Proposal = ceremony::Proposal;
  using EpochRecord = ceremony::EpochRecord;
  struct Certified;

  CeremonyReply supersede(const Certified& certified);
  Status check_is_for_own_root(const Certified& certified);
  Result<std::vector<ceremony::Side>> who_may_evict(const Certified& certified);
  CeremonyReply activate_member(const Certified& certified, CeremonyRow row);
  CeremonyReply give_share_up(const Certified& certified, CeremonyRow row);
  Status write_epoch(const Certified& certified, const EpochRecord& record, CeremonyRow row);

  // With each new epoch, while the roots still have the one before.
  Status write_handover(const Proposal& proposal, const EpochRecord& record);
  // Whether the node went past this reshare without its certificate, and could give a note for it.
  Result<bool> has_skipped_handover(const Proposal& proposal, const EpochRecord& claimed);
  Status write_skipped_handover(const Proposal& proposal, const EpochRecord& record);

  const ed25519::SigningKey& identity_;
  store::Store& store_;
  custody::Custody& custody_;
  Journal& journal_;
  const ConsentCheck& consent_;
  HeldRoots& roots_;
  Arithmetic& arithmetic_;
  CeremonyContext& context_;
};

}  // namespace quorate::node
