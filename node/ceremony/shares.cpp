#include "node/ceremony/shares.h"

#include "node/custody/rsa.h"
#include "proto/ceremony/rsa_dealing.h"

namespace quorate::node {

using ceremony::Algorithm;
using custody::Accusation;

namespace {

using Combined = Result<std::variant<NewShare, Accusation>>;

custody::CombineOrder frost_order(const Received& received) {
  const ceremony::Proposal& proposal = received.proposal;
  custody::CombineOrder order{received.ceremony,
                              frost::Epoch{proposal.target.epoch},
                              received.holder,
                              received.sealed_receive_keys,
                              {},
                              proposal.sharing(),
                              proposal.base_commitments};
  if (received.refreshed != nullptr) order.share = received.refreshed->share_ref();
  const std::size_t place = ceremony::position(proposal.target, received.holder);
  for (const ceremony::Deal& deal : received.decoded) {
    order.deals.emplace(deal.sender, custody::ReceivedDeal{deal.frost().commitments,
                                                           deal.frost().envelopes[place]});
  }
  return order;
}

Combined combine_frost(custody::Custody& custody, const Received& received) {
  QUORATE_TRY(const auto combined, custody.frost_combine(frost_order(received)));
  if (const auto* accusation = std::get_if<Accusation>(&combined)) return *accusation;
  const auto& candidate = std::get<custody::Candidate>(combined);
  QUORATE_TRY(ceremony::EpochRecord record, conclude(received.proposal, received.decoded));
  // Said twice on purpose: custody summed what it opened, the transcript what everybody saw.
  QUORATE_INVARIANT(candidate.group_key == record.group_key());
  return NewShare{std::move(record), {candidate.key.id, candidate.sealed}};
}

custody::RsaCombineOrder rsa_order(const Received& received) {
  const ceremony::Proposal& proposal = received.proposal;
  custody::RsaCombineOrder order{received.ceremony,
                                 *proposal.root_id(),
                                 frost::Epoch{proposal.target.epoch},
                                 received.holder,
                                 received.sealed_receive_keys,
                                 rsa_change(proposal),
                                 sub_deals_of(received.decoded)};
  if (received.refreshed != nullptr) order.share = received.refreshed->rsa_share();
  return order;
}

Combined combine_rsa(custody::Custody& custody, const Received& received) {
  const custody::RsaCombineOrder order = rsa_order(received);
  QUORATE_TRY(const auto accusation, custody.rsa_check_deals(order));
  if (accusation) return *accusation;
  QUORATE_TRY(ceremony::EpochRecord record, conclude(received.proposal, received.decoded));
  QUORATE_TRY(const auto share, custody.rsa_combine(order, record.rsa_key().sharing));
  return NewShare{std::move(record), {share.key.id, share.sealed}};
}

}  // namespace

Result<ceremony::Dealt> deal_shares(custody::Custody& custody, const ceremony::Proposal& proposal,
                                    custody::DealOrder order, const HeldRoot* own) {
  switch (proposal.algorithm()) {
    case Algorithm::ed25519: {
      if (proposal.kind == ceremony::Kind::reshare) order.share = own->share_ref();
      QUORATE_TRY(const custody::Deal made, custody.frost_deal(order));
      ceremony::FrostDeal deal{made.commitments, made.proof};
      for (const auto& [receiver, envelope] : made.envelopes) deal.envelopes.push_back(envelope);
      return deal;
    }
    case Algorithm::rsa: return custody.rsa_deal(order, own->rsa_share());
  }
  QUORATE_INVARIANT(false);
}

Result<std::optional<Accusation>> check_shares(custody::Custody& custody,
                                               const Received& received) {
  switch (received.proposal.algorithm()) {
    case Algorithm::ed25519: return custody.frost_check(frost_order(received));
    case Algorithm::rsa: return custody.rsa_check_deals(rsa_order(received));
  }
  QUORATE_INVARIANT(false);
}

Combined combine_shares(custody::Custody& custody, const Received& received) {
  switch (received.proposal.algorithm()) {
    case Algorithm::ed25519: return combine_frost(custody, received);
    case Algorithm::rsa: return combine_rsa(custody, received);
  }
  QUORATE_INVARIANT(false);
}

}  // namespace quorate::node
