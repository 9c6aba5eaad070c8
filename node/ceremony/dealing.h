// The ceremony steps that produce secrets: dealing sub-shares to the members, and combining the
// received sub-shares into a new share. This class validates the messages and stores the progress,
// while custody handles the shares themselves. This header is internal to node/ceremony.

#pragma once

#include "node/ceremony/context.h"
#include "node/ceremony/shares.h"

namespace quorate::node {

class Dealing {
 public:
  Dealing(const ed25519::SigningKey& identity, store::Store& store, custody::Custody& custody,
          Journal& journal, TokenKeys& keys, const StoredRoots& roots, Arithmetic& arithmetic,
          CeremonyContext& context)
      : identity_(identity),
        store_(store),
        custody_(custody),
        journal_(journal),
        keys_(keys),
        roots_(roots),
        arithmetic_(arithmetic),
        context_(context) {}

  // Validates all hellos, and returns this node's deal, or its opening if there is an RSA dealer.
  CeremonyReply on(const ceremony::call::Hellos& call);
  // Validates the deals without creating a share. Returns "checked" or a complaint.
  CeremonyReply on(const ceremony::call::Check& call);
  // Validates the deals, and seals and stores the new share. Returns a confirm or a complaint.
  CeremonyReply on(const ceremony::call::Deals& call);

 private:
  using Proposal = ceremony::Proposal;

  // Verifies the hellos, including that this node's own is the one that it sent.
  Answered<ceremony::Hellos> hear(const CeremonyRow& row, const Proposal& proposal,
                                  const std::vector<Signed>& hellos);
  // Runs the checks on the deals that need no secret. In a reshare, `messages` begins with the
  // hellos, because a node that has not dealt has not seen them.
  Answered<Received> receive(const CeremonyRow& row, const std::vector<Signed>& messages);
  // Durably stores `message`, which is this node's deal or opening, and then returns it.
  CeremonyReply answer_hellos(CeremonyRow row, std::uint64_t epoch,
                              const std::vector<Signed>& hellos, Signed message);
  // Durably stores the share and a signed confirm, and then returns the confirm. `row` must already
  // contain the hellos and deals.
  CeremonyReply confirm(CeremonyRow row, const ceremony::EpochRecord& record,
                        store::SealedShare share);
  // Signs a complaint. It reveals the receive key for the accused dealer's envelope only, so that
  // anybody can check the accusation.
  CeremonyReply complain(CeremonyRow row, const Received& received,
                         const custody::Accusation& accusation);

  // These steps apply when an outside dealer splits a whole RSA key. A member reveals the random
  // bytes that its hello committed to, and then verifies the share that it is dealt.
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
  const StoredRoots& roots_;
  Arithmetic& arithmetic_;
  CeremonyContext& context_;
};

}  // namespace quorate::node
