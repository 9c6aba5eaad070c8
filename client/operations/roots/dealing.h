// Ceremonies with a dealer: deal_root() makes an RSA root, and import_root() uses the steps below it.

#pragma once

#include <variant>

#include "client/operations/roots/create.h"
#include "client/operations/roots/dealer.h"

namespace quorate::operations {

struct DealingParams : RootParams {
  std::string dealer;         // an offline dealer's key in hexadecimal, or the file dealer.pub
  std::optional<Path> dealt;  // the offline dealer's answer; then only the root's name is needed
};

// The root, or what must be carried to the offline dealer before the ceremony can continue.
using DealingOutcome = std::variant<EpochRecord, ceremony::ToDealer>;

// Has a new RSA key dealt, and has an X.509 root sign its own certificate.
[[nodiscard]] CommandResult<DealingOutcome> deal_root(Client& client, const DealingParams& params,
                                                      std::uint16_t modulus_bits);

// What deal_root() would propose, for callers that open the ceremony beforehand.
[[nodiscard]] CommandResult<ceremony::Proposal> propose_dealing(const Client& client,
                                                                const DealingParams& params,
                                                                std::uint16_t modulus_bits);

// The root without its terms. Fails with `usage` if purpose, threshold or members are missing.
[[nodiscard]] CommandResult<ceremony_leader::NewRoot> root_to_deal(const home::Roster& roster,
                                                                   const RootParams& params);

// Reads DealingParams::dealer.
[[nodiscard]] CommandResult<ed25519::Point> typed_dealer(const std::string& typed);
// The identity of a dealer in this process. The home keeps it until the root exists, since operators may take days.
[[nodiscard]] Result<ed25519::SigningKey> local_dealer(const Client& client,
                                                       const std::string& root);

// Leads the ceremony. `dealer` deals at most once for a proposal, because the home keeps its deal.
// If `dealer` is null, it stops when the offline dealer is needed.
[[nodiscard]] CommandResult<DealingOutcome> lead_dealing(Client& client, const Survey& survey,
                                                         const ceremony::Proposal& proposal,
                                                         const Signers& signers,
                                                         const Dealer* dealer);

// Continues with the offline dealer's file, which must answer a proposal of this home.
[[nodiscard]] CommandResult<EpochRecord> lead_dealt(Client& client, const std::string& root,
                                                    ceremony::Kind kind, const Path& file);

}  // namespace quorate::operations
