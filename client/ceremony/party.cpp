#include "client/ceremony/party.h"

#include "crypto/base/invariant.h"

namespace quorate::ceremony_leader {

frost::Identifier free_index(const ceremony::Side& side, std::uint16_t after) {
  for (std::uint32_t number = after + 1U;; ++number) {
    const Result<frost::Identifier> index = frost::Identifier::make(number);
    QUORATE_INVARIANT(index.has_value());  // counted from 0 past at most 128 members
    if (side.find(*index) == nullptr) return *index;
  }
}

std::vector<Party> parties(const ceremony::Proposal& proposal) {
  std::vector<Party> all;
  for (const ceremony::Member& member : proposal.target.members) {
    const ceremony::Member* dealer = proposal.dealers().find(member.identity);
    all.push_back({member.index, member.identity,
                   dealer != nullptr ? std::optional(dealer->index) : std::nullopt, true});
  }
  std::uint16_t last = 0;
  for (const ceremony::Member& dealer : proposal.dealers().members) {
    if (proposal.target.find(dealer.identity) != nullptr) continue;
    const frost::Identifier number = free_index(proposal.target, last);
    last = number.number();
    all.push_back({number, dealer.identity, dealer.index, false,
                   dealer.index.number() == ceremony::holder_index && proposal.base.epoch == 0});
  }
  return all;
}

}  // namespace quorate::ceremony_leader
