// The first change of a new quorum, which each operator derives from all operators' offers.
//
// An operator who shows the others different offers gives them different first changes. So
// everybody goes on only when all operators have signed the same one, and then all have the same
// fingerprint.

#pragma once

#include "proto/ceremony/epoch_record.h"
#include "proto/statement/change.h"
#include "proto/statement/request.h"
#include "proto/wire/cards.h"

namespace quorate::changes {

// What one operator brings to the set-up. Both cards pass wire::check_card().
struct Offer {
  ed25519::Point node;
  wire::PersonCard operator_card;
  wire::PersonCard timer_card;
  std::uint64_t time_s;
  std::string text = {};  // all of it, as offers.h writes it
};
Hash hash_of(std::span<const Offer> offers);
// That of the earliest.
std::uint64_t founding_time(std::span<const Offer> offers);

// The entry that admits the card's bearer to these groups, and gives their client these roles.
Entry entry_of(const wire::PersonCard& card, const std::vector<std::string>& groups,
               const std::vector<std::string>& roles = {});

// It sets the policy, and admits only the operators and their timers. Its proposer is the operator
// of the first offer, and it can be signed for seven days from the earliest. Offers may share an
// operator. Fails with `malformed` or `field_not_allowed` for any other name or key that is
// repeated.
Result<statement::Statement> first_change(std::span<const Offer> offers,
                                          const ceremony::EpochRecord& root,
                                          const std::string& policy);

// Its entries alone.
Result<Entries> first_entries(std::span<const Offer> offers, const std::string& policy);

// The request for it, with each operator's first valid signature in `evidence`, and with nothing
// else.
statement::Request first_request(const statement::Statement& first,
                                 std::span<const statement::Evidence> evidence,
                                 std::span<const Offer> offers, std::uint64_t now_s);

// Fails with `approval_missing`, and names the operators, unless `evidence` has the signature of
// each.
Status check_all_approve(const statement::Statement& first,
                         std::span<const statement::Evidence> evidence,
                         std::span<const Offer> offers, std::uint64_t now_s);

Hash quorum_fingerprint(const statement::Statement& first,
                        std::span<const ceremony::EpochRecord> roots);

}  // namespace quorate::changes
