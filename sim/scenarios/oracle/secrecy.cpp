#include "sim/scenarios/oracle/secrecy.h"

#include <algorithm>

#include "proto/ceremony/message.h"
#include "proto/ceremony/proposal.h"
#include "proto/ceremony/session.h"
#include "proto/statement/request.h"
#include "proto/statement/root_id.h"
#include "proto/statement/statement.h"
#include "proto/statement/to_be_signed.h"

namespace quorate::sim {
namespace {

// Built anew from the request, as a client would.
std::optional<Bytes> bytes_to_sign(const node::SignAsk& ask) {
  const auto request = request::decode(ask.request);
  if (!request) return std::nullopt;
  const auto statement = statement::parse(request->statement);
  const auto key = statement::ed25519_root(ask.root);
  if (!statement || !key) return std::nullopt;
  const auto bytes = statement::to_be_signed(*statement, *key);
  if (!bytes) return std::nullopt;
  return *bytes;
}

LinearForm secret_of(const ed25519::Point& image) {
  return LinearForm().add(image, ed25519::Scalar::of(1));
}

// Each new coefficient is the sum of crypto/frost/sharing.h.
void learn_sums(Span& span, const ceremony::Proposal& proposal,
                const std::vector<ceremony::Deal>& deals, const ceremony::EpochRecord& record) {
  const ed25519::Scalar one = ed25519::Scalar::of(1);
  const std::size_t shift = proposal.sharing() == dkg::Sharing::refresh ? 1 : 0;
  std::vector<frost::Identifier> dealers;
  dealers.reserve(deals.size());
  for (const ceremony::Deal& deal : deals) dealers.push_back(deal.sender);
  for (std::size_t k = shift; k < record.commitments().size(); ++k) {
    LinearForm zero;
    zero.add(record.commitments()[k], ed25519::Scalar() - one);
    if (shift == 1) zero.add(proposal.base_commitments[k], one);
    for (const ceremony::Deal& deal : deals) {
      if (k - shift >= deal.frost().commitments.size()) continue;
      const bool is_weighted = proposal.sharing() == dkg::Sharing::reshare;
      zero.add(deal.frost().commitments[k - shift],
               is_weighted ? *frost::lagrange_coefficient(dealers, deal.sender) : one);
    }
    span.learn(zero);
  }
}

}  // namespace

bool Secrecy::holds(const ed25519::Point& node, const layout::Hash& transcript) const {
  const auto found = corrupt_.find(node);
  return found != corrupt_.end() && !found->second.contains(transcript);
}

void Secrecy::corrupt(const ed25519::Point& node, std::set<layout::Hash> destroyed) {
  corrupt_.emplace(node, std::move(destroyed));
  for (auto& [id, known] : roots_) {
    for (const ceremony::EpochRecord& record : known.epochs) {
      const ceremony::Member* member = record.members.find(node);
      if (member == nullptr || !holds(node, record.transcript)) continue;
      known.span.learn(dealt_share(record.commitments(), member->index));
    }
  }
}

void Secrecy::learn_deal(Span& span, const ceremony::Proposal& proposal,
                         const ceremony::Deal& deal) const {
  if (proposal.kind == ceremony::Kind::reshare) {
    span.learn(
        dealt_share(proposal.base_commitments, deal.sender)
            .add(deal.frost().commitments.front(), ed25519::Scalar() - ed25519::Scalar::of(1)));
  }
  // Who had left the base before it was broken into had forgotten this ceremony, too.
  if (holds(proposal.dealers().find(deal.sender)->identity, proposal.base_transcript)) {
    for (const ed25519::Point& image : deal.frost().commitments) span.learn(secret_of(image));
  }
  for (const ceremony::Member& member : proposal.target.members) {
    if (holds(member.identity, proposal.base_transcript))
      span.learn(dealt_share(deal.frost().commitments, member.index));
  }
}

void Secrecy::certified(const ceremony::Certificate& certificate,
                        const ceremony::EpochRecord& record) {
  const auto proposal = ceremony::decode_proposal(certificate.proposal);
  if (!proposal) return;
  std::vector<ceremony::Deal> deals;
  for (const layout::Signed& message : certificate.deals) {
    auto deal = ceremony::decode_deal(*proposal, message.body);
    if (!deal) return;
    deals.push_back(*std::move(deal));
  }
  Known& known = roots_[record.root_id()];
  if (std::ranges::find(known.epochs, record) != known.epochs.end()) return;
  known.epochs.push_back(record);
  for (const ceremony::Deal& deal : deals) learn_deal(known.span, *proposal, deal);
  learn_sums(known.span, *proposal, deals, record);
}

std::optional<std::string> Secrecy::find_known_root() const {
  for (const auto& [id, known] : roots_) {
    const ceremony::EpochRecord& first = known.epochs.front();
    if (known.span.is_known(secret_of(first.group_key()))) return first.root;
  }
  return std::nullopt;
}

std::optional<std::string> Secrecy::learn(const ed25519::Point& node, const node::SignAsk& ask,
                                          const node::PartialAnswer& answer) {
  const auto found = roots_.find(ask.root);
  const auto body = signing::decode_partial(answer.partial.body);
  const std::optional<Bytes> message = bytes_to_sign(ask);
  if (found == roots_.end() || !body || !message || !ask.commitments) return std::nullopt;
  Known& known = found->second;
  const auto record = std::ranges::find_if(known.epochs, [&](const auto& one) {
    return one.members.epoch == ask.epoch && one.members.find(node) != nullptr;
  });
  if (record == known.epochs.end()) return std::nullopt;
  const auto commitments = frost::decoded(*ask.commitments);
  if (!commitments) return std::nullopt;
  const auto package = frost::Package::make(record->quorum(), *message, *commitments);
  const ceremony::Member* signer = record->members.find(body->partial.signer);
  if (!package || signer == nullptr || holds(signer->identity, record->transcript))
    return std::nullopt;
  const LinearForm share = dealt_share(record->commitments(), signer->index);
  known.span.learn(partial_form(*package, signer->index, share));
  if (known.span.is_known(secret_of(record->group_key())))
    return "the secret of root " + record->root;
  if (known.span.is_known(share)) {
    return "the share of participant " + std::to_string(signer->index.number()) + " of root " +
           record->root;
  }
  return std::nullopt;
}

}  // namespace quorate::sim
