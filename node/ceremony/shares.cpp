#include "node/ceremony/shares.h"

#include "node/custody/rsa.h"
#include "proto/ceremony/rsa_dealing.h"
#include "proto/encoding/layout.h"
#include "proto/encoding/sha256.h"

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
  const std::size_t index = ceremony::position(proposal.target, received.holder);
  for (const ceremony::Deal& deal : received.decoded) {
    order.deals.emplace(deal.sender, custody::ReceivedDeal{deal.frost().commitments,
                                                           deal.frost().envelopes[index]});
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
  custody::RsaCombineOrder order{
      received.ceremony,
      *proposal.root_id(),
      frost::Epoch{proposal.target.epoch},
      received.holder,
      Bytes(received.sealed_receive_keys.begin(), received.sealed_receive_keys.end()),
      rsa_change(proposal),
      sub_deals_of(received.decoded)};
  if (received.refreshed != nullptr) order.share = received.refreshed->rsa_share();
  return order;
}

// The deals name their hellos by a hash.
Arithmetic::Inputs rsa_inputs(std::string_view what, const Received& received,
                              const custody::RsaCombineOrder& order) {
  Arithmetic::Inputs inputs{what, received.deals, {received.sealed_receive_keys}};
  if (order.share) inputs.others.emplace_back(order.share->sealed);
  return inputs;
}

Result<std::optional<Accusation>> check_rsa(custody::Custody& custody, Arithmetic& arithmetic,
                                            const Received& received) {
  const custody::RsaCombineOrder order = rsa_order(received);
  return arithmetic.result_of(received.proposal, rsa_inputs("own shares", received, order),
                              [&custody, order] { return custody.rsa_check_deals(order); });
}

struct DraftedShare {
  ceremony::EpochRecord record;
  custody::RsaDraft draft;
};

Result<std::variant<DraftedShare, Accusation>> draft_rsa(custody::Custody& custody,
                                                         const custody::RsaCombineOrder& order,
                                                         const ceremony::Proposal& proposal,
                                                         const std::vector<ceremony::Deal>& deals) {
  QUORATE_TRY(const auto accusation, custody.rsa_check_deals(order));
  if (accusation) return *accusation;
  QUORATE_TRY(ceremony::EpochRecord record, conclude(proposal, deals));
  QUORATE_TRY(custody::RsaDraft draft, custody.rsa_combine(order, record.rsa_key().sharing));
  return DraftedShare{std::move(record), std::move(draft)};
}

Combined combine_rsa(custody::Custody& custody, Arithmetic& arithmetic, const Received& received) {
  const custody::RsaCombineOrder order = rsa_order(received);
  const auto work = [&custody, order, proposal = received.proposal, deals = received.decoded] {
    return draft_rsa(custody, order, proposal, deals);
  };
  QUORATE_TRY(auto drafted, arithmetic.result_of(received.proposal,
                                                 rsa_inputs("next share", received, order), work));
  if (const auto* accusation = std::get_if<Accusation>(&drafted)) return *accusation;
  auto& next = std::get<DraftedShare>(drafted);
  QUORATE_TRY(const auto share, custody.rsa_keep(next.draft));
  return NewShare{std::move(next.record), {share.key.id, share.sealed}};
}

}  // namespace

Result<ceremony::Dealt> deal_shares(custody::Custody& custody, Arithmetic& arithmetic,
                                    const ceremony::Proposal& proposal,
                                    const std::vector<layout::Signed>& hellos,
                                    custody::DealOrder order, const HeldRoot* own) {
  switch (proposal.algorithm()) {
    case Algorithm::ed25519: {
      if (proposal.kind == ceremony::Kind::reshare) order.share = own->share_ref();
      QUORATE_TRY(const custody::Deal made, custody.frost_deal(order));
      ceremony::FrostDeal deal{made.commitments, made.proof};
      for (const auto& [receiver, envelope] : made.envelopes) deal.envelopes.push_back(envelope);
      return deal;
    }
    case Algorithm::rsa: {
      const custody::RsaShareRef share = own->rsa_share();
      return arithmetic.result_of(
          proposal, {"own deal", hellos, {share.sealed}},
          [&custody, order, share] { return custody.rsa_deal(order, share); });
    }
  }
  QUORATE_INVARIANT(false);
}

Result<std::optional<Accusation>> check_shares(custody::Custody& custody, Arithmetic& arithmetic,
                                               const Received& received) {
  switch (received.proposal.algorithm()) {
    case Algorithm::ed25519: return custody.frost_check(frost_order(received));
    case Algorithm::rsa: return check_rsa(custody, arithmetic, received);
  }
  QUORATE_INVARIANT(false);
}

Combined combine_shares(custody::Custody& custody, Arithmetic& arithmetic,
                        const Received& received) {
  switch (received.proposal.algorithm()) {
    case Algorithm::ed25519: return combine_frost(custody, received);
    case Algorithm::rsa: return combine_rsa(custody, arithmetic, received);
  }
  QUORATE_INVARIANT(false);
}

// A result serves one answer: it may say that the token was away.
void Arithmetic::end_step() {
  if (job_ != nullptr && !job_->has_value()) {
    for (const BackgroundJobs::Key& key : used_) jobs_.forget(key);
  }
  used_.clear();
  job_ = nullptr;
}

BackgroundJobs::Key Arithmetic::key_of(const ceremony::Proposal& proposal, const Inputs& inputs) {
  layout::Writer all;
  all.str(inputs.what).raw(ceremony::id(proposal)).u64(inputs.messages.size());
  for (const layout::Signed& message : inputs.messages)
    all.blob(message.body).raw(message.signature);
  for (const ByteView other : inputs.others) all.blob(other);
  return layout::sha256({all.bytes()});
}

}  // namespace quorate::node
