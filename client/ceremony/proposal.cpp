#include "client/ceremony/proposal.h"

#include <algorithm>
#include <set>

#include "crypto/base/invariant.h"
#include "proto/encoding/layout.h"

namespace quorate::ceremony {

namespace {

// The smallest index above `after` that the side does not have.
frost::Identifier free_index(const MemberSet& member_set, std::uint16_t after) {
  for (std::uint32_t number = after + 1U;; ++number) {
    const Result<frost::Identifier> index = frost::Identifier::make(number);
    QUORATE_INVARIANT(index.has_value());  // counted from 0 past at most 128 members
    if (member_set.find(*index) == nullptr) return *index;
  }
}

// All but kind, epoch and base. Members of `base` keep their indices.
Result<Proposal> draft(const NewRoot& root, const MemberSet& base, std::uint64_t now_s,
                       Entropy& entropy) {
  if (!encoding::is_name(root.name) || !encoding::is_name(root.purpose)) {
    return fail(
        Code::usage,
        "a root's name and purpose must have 1 to 63 of a-z, 0-9 and -, and not begin with -");
  }
  if (const Status sizes = frost::check_sizes(root.threshold, root.members.size()); !sizes) {
    return fail(Code::limits, sizes.error().message);
  }
  if (std::set<ed25519::Point>(root.members.begin(), root.members.end()).size() !=
      root.members.size()) {
    return fail(Code::limits,
                "the same node is listed twice among the root's members; list each node once");
  }

  Proposal proposal;
  entropy.fill(proposal.nonce);
  proposal.root = root.name;
  proposal.purpose = root.purpose;
  proposal.terms = root.terms;
  proposal.not_before = now_s - std::min(now_s, backdated_s);
  proposal.not_after = now_s + root.ttl_s;
  proposal.target.threshold = root.threshold;
  std::uint16_t last = 0;
  for (const ed25519::Point& identity : root.members) {
    const ceremony::Member* stays = base.find(identity);
    proposal.target.members.push_back(
        {stays != nullptr ? stays->index : free_index(base, last), identity});
    if (stays == nullptr) last = proposal.target.members.back().index.number();
  }
  std::sort(proposal.target.members.begin(), proposal.target.members.end(),
            [](const auto& a, const auto& b) { return a.index < b.index; });
  return proposal;
}

void choose_epoch(Proposal& proposal, const ProposalBounds& beyond, std::uint64_t now_s) {
  // What lies in the future is a liar's word, and no honest member would take it.
  const std::uint64_t before = proposal.base.epoch;
  proposal.not_before = std::max(proposal.not_before, std::min(beyond.not_before, now_s));
  const bool is_base_ahead = before >= proposal.not_before;
  const std::uint64_t max_epoch = is_base_ahead ? before + max_epoch_step : now_s;
  proposal.target.epoch =
      std::max({proposal.not_before, before + 2, std::min(beyond.epoch, max_epoch - 1) + 1});
  if (!is_base_ahead) proposal.not_before = proposal.target.epoch;
}

Result<Proposal> follow(Kind kind, const Base& base, const NewRoot& root, std::uint64_t now_s,
                        Entropy& entropy) {
  // The members of an RSA root are numbered from 1 again: its shares grow with the greatest index.
  const bool keeps_indices = base.record.algorithm() != Algorithm::rsa;
  QUORATE_TRY(Proposal proposal,
              draft(root, keeps_indices ? base.record.members : MemberSet{}, now_s, entropy));
  proposal.kind = kind;
  proposal.follows_import = base.is_imported;
  set_base(proposal, base.record);
  choose_epoch(proposal, base.beyond, now_s);
  QUORATE_CHECK(ceremony::check(proposal));
  return proposal;
}

}  // namespace

Result<Proposal> propose(const NewRoot& root, std::uint64_t now_s, Entropy& entropy) {
  QUORATE_TRY(Proposal proposal, draft(root, {}, now_s, entropy));
  proposal.target.epoch = 1;
  QUORATE_CHECK(ceremony::check(proposal));
  return proposal;
}

Result<Proposal> propose_import(const NewRoot& root, const ed25519::Point& key,
                                const ProposalBounds& beyond, std::uint64_t now_s,
                                Entropy& entropy) {
  QUORATE_TRY(const frost::Identifier holder, frost::Identifier::make(holder_index));
  const ceremony::EpochRecord quorum_of_one{
      root.name, root.purpose, {0, 1, {{holder, key}}}, dkg::Commitments{key}, {}, root.terms};
  return follow(Kind::import, {quorum_of_one, false, beyond}, root, now_s, entropy);
}

Result<Proposal> propose_rsa(const NewRoot& root, const RsaSource& source,
                             const ProposalBounds& beyond, std::uint64_t now_s, Entropy& entropy) {
  QUORATE_TRY(const frost::Identifier index, frost::Identifier::make(holder_index));
  QUORATE_TRY(Proposal proposal, draft(root, {}, now_s, entropy));
  proposal.kind = source.imported_id ? Kind::import : Kind::deal;
  proposal.base = {0, 1, {{index, source.dealer}}};
  proposal.modulus_bits = source.modulus_bits;
  proposal.target.epoch = 1;
  if (source.imported_id) {
    proposal.imported_rsa_id = *source.imported_id;
    choose_epoch(proposal, beyond, now_s);
  }
  QUORATE_CHECK(ceremony::check(proposal));
  return proposal;
}

Result<Proposal> propose_refresh(const Base& base, std::uint64_t now_s, Entropy& entropy) {
  const ceremony::EpochRecord& record = base.record;
  NewRoot same{record.root, record.purpose, record.members.threshold, {}};
  for (const ceremony::Member& member : record.members.members)
    same.members.push_back(member.identity);
  return follow(Kind::refresh, base, same, now_s, entropy);
}

Result<Proposal> propose_reshare(const Base& base, std::uint16_t threshold,
                                 const std::vector<ed25519::Point>& members, std::uint64_t now_s,
                                 Entropy& entropy) {
  return follow(
      Kind::reshare, base,
      {base.record.root, base.record.purpose, threshold, members, operator_proposal_lifetime_s},
      now_s, entropy);
}

Result<Proposal> propose_timed_refresh(const Base& base, std::uint64_t now_s, Entropy& entropy) {
  QUORATE_TRY(Proposal proposal, propose_refresh({base.record, base.is_imported}, now_s, entropy));
  proposal.target.epoch = proposal.base.epoch + 1;
  proposal.not_after = proposal.not_before + timed_refresh_window_s;
  return proposal;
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
                   dealer.index.number() == holder_index && proposal.base.epoch == 0});
  }
  return all;
}

}  // namespace quorate::ceremony
