#include "client/ceremony/holder.h"

#include <algorithm>

#include "crypto/base/plant.h"

namespace quorate::ceremony_leader {

Result<Signed> deal_key(const ceremony::Proposal& proposal, const std::vector<Signed>& hellos,
                        const ed25519::SigningKey& key, Entropy& entropy) {
  const ceremony::Member* holder = proposal.base.find(key.public_key());
  if (proposal.kind != ceremony::Kind::import || holder == nullptr) {
    return fail(Code::base_differs, "this is not the key that the proposal imports");
  }
  const auto heard = ceremony::check_hellos(proposal, hellos);
  if (!heard) return Unexpected(heard.error().error);
  const auto polynomial = dkg::Polynomial::draw(key.scalar(), proposal.target.threshold, entropy);
  QUORATE_TRY(const auto envelopes,
              dkg::seal_shares(proposal.sharing(), polynomial,
                               heard->receive_keys(proposal, holder->index), entropy));
  ceremony::FrostDeal deal{polynomial.commitments()};
  for (const auto& [receiver, envelope] : envelopes) deal.envelopes.push_back(envelope);
  const Bytes body =
      encode(ceremony::Deal{id(proposal), heard->hash, holder->index, std::move(deal)});
  return Signed{body, layout::sign(key, ceremony::deal_label, body)};
}

bool may_destroy_key(const std::variant<Finished, Failed>& end) {
  const auto* failed = std::get_if<Failed>(&end);
  return failed == nullptr || (QUORATE_PLANTED(key_destroyed_early) && failed->report.certificate);
}

bool may_import_again(const ceremony::Proposal& first, const std::vector<Signed>& aborts,
                      const ceremony::Proposal& second) {
  const Id first_id = id(first);
  const auto is_left_out = [&](const ceremony::Member& member) {
    return second.target.find(member.identity) == nullptr;
  };
  const auto has_aborted = [&](const ceremony::Member& member) {
    return std::ranges::any_of(aborts, [&](const Signed& abort) {
      return ceremony::is_of(first_id, abort.body) &&
             layout::verifies(member.identity, ceremony::abort_label, abort.body, abort.signature);
    });
  };
  return std::ranges::count_if(first.target.members, is_left_out) < first.target.threshold ||
         std::ranges::count_if(first.target.members, has_aborted) >= first.target.threshold;
}

}  // namespace quorate::ceremony_leader
