// Dealing and receiving: the steps of a ceremony that make something secret. Inside node/ceremony only.

#pragma once

#include "node/ceremony/context.h"
#include "node/ceremony/shares.h"

namespace quorate::node {

class Dealing {
 public:
  Dealing(const ed25519::SigningKey& identity, store::Store& store, custody::Custody& custody,
          Journal& journal, TokenKeys& keys, const HeldRoots& roots, Arithmetic& arithmetic,
          CeremonyContext& context)
      : identity_(identity),
        store_(store),
        custody_(custody),
        journal_(journal),
        keys_(keys),
        roots_(roots),
        arithmetic_(arithmetic),
        context_(context) {}

  CeremonyReply on(const ceremony::ask::Hellos& ask);
  CeremonyReply on(const ceremony::ask::Check& ask);
  CeremonyReply on(const ceremony::ask::Deals& ask);

 private:
  using Proposal = ceremony::Proposal;

  Answered<ceremony::Hellos> hear(const CeremonyRow& row, const Proposal& proposal,
                                  const std::vector<Signed>& hellos);
  Answered<Received> receive(const CeremonyRow& row, const std::vector<Signed>& messages);
  // `message`: its deal, or its opening.
  CeremonyReply answer_hellos(CeremonyRow row, std::uint64_t epoch,
                              const std::vector<Signed>& hellos, Signed message);
  // The row holds hellos and deals.
  CeremonyReply confirm(CeremonyRow row, const ceremony::EpochRecord& record,
                        store::SealedShare share);
  CeremonyReply complain(CeremonyRow row, const Received& received,
                         const custody::Accusation& accusation);

  // Where a dealer brings a whole RSA key, a member gives him random bytes, and checks what it is dealt.
  CeremonyReply open_random(CeremonyRow row, const Proposal& proposal,
                            const std::vector<Signed>& hellos);
  CeremonyReply receive_rsa(CeremonyRow row, const Proposal& proposal,
                            const std::vector<Signed>& deals);
  CeremonyReply refuse_deal(CeremonyRow row, const Error& error);

  const ed25519::SigningKey& identity_;
  store::Store& store_;
  custody::Custody& custody_;
  Journal& journal_;
  TokenKeys& keys_;
  const HeldRoots& roots_;
  Arithmetic& arithmetic_;
  CeremonyContext& context_;
};

}  // namespace quorate::node
