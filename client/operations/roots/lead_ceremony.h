// Leads a ceremony: has people sign the proposal, runs the rounds, and pins the result.

#pragma once

#include <optional>
#include <set>

#include "client/operations/roots/signers.h"
#include "client/operations/roots/survey.h"
#include "client/rpc/leading.h"
#include "proto/ceremony/format.h"

namespace quorate::operations {

// How long a command waits for a ceremony's members and their operators, unless --timeout is given.
inline constexpr double usual_timeout_s = 60;

inline constexpr std::string_view no_spare_member =
    "warning: every member is needed for every signature, so losing one loses the root; "
    "choose more members or a lower threshold";

struct CeremonyParams {
  ceremony::Proposal proposal;     // used unless an equivalent one is under way
  std::optional<Signers> signers;  // none for a timed refresh, which needs no administrator
  std::set<ed25519::Point> without_share{};
  driver::Holder holder{};
};

// Returns when the new epoch is active at every member. If an equivalent ceremony was interrupted,
// that one is resumed: operators have accepted it, and members that have confirmed it may enter no
// other. If it turns out to be spoiled, the new proposal is used after all.
[[nodiscard]] CommandResult<EpochRecord> lead_ceremony(Client& client, const Survey& survey,
                                                       const CeremonyParams& params);

struct Unfinished {
  ceremony::Proposal proposal;
  std::vector<Bytes> administrators{};  // their signatures as the nodes hold them, not verified
};
// The ceremony that lead_ceremony() would resume, or else that of `params`.
[[nodiscard]] CommandResult<Unfinished> ceremony_to_lead(Client& client, const Survey& survey,
                                                         const CeremonyParams& params);

// The names of the roster's nodes and of the pinned roots, for showing a proposal.
ceremony::Names known_names(const Client& client);

}  // namespace quorate::operations
