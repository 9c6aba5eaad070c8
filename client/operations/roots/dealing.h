// Ceremonies with a dealer: deal_root() makes an RSA root, and import_root() uses the steps below
// it.

#pragma once

#include <variant>

#include "client/ceremony/dealer.h"
#include "client/keys/key_file.h"
#include "client/operations/roots/create.h"
#include "client/operations/roots/quorum_snapshot.h"

namespace quorate::operations {

// The dealer holds a whole key and splits it into shares, once. It runs in the client's own
// process, or on a machine without a network. Call protect_secrets() first.

// Turns core dumps off and locks memory. Call it before any key is read or made, and before any
// thread starts.
CommandResult<Done> protect_secrets(const Observer& observer);

struct Dealer {
  ed25519::SigningKey identity;  // signs the deal; an imported Ed25519 key is its own dealer
  std::optional<rsa::PrivateKey> imported_rsa{};
  std::string format{};  // of the file of an imported Ed25519 key

  // Every call gives a different deal, and two deals for one proposal are evidence against the
  // dealer.
  Result<encoding::Signed> deal(const ceremony::ToDealer& to_dealer,
                                const Observer& observer) const;
};

// A dealer for a machine without a network: of the key in `source`, or of a new RSA key if it names
// no file.
CommandResult<Dealer> offline_dealer(const keys::Source& source);
// Fails with `usage` if the dealer's key does not suit the proposal.
CommandResult<Done> check_dealer(const Dealer& dealer, const ceremony::Proposal& proposal);

// Fails with `usage` if a key from a file of this format may not get this purpose.
CommandResult<Done> check_key_purpose(const std::string& purpose, const std::string& format);

struct DealingParams : RootParams {
  std::string dealer;         // an offline dealer's key in hexadecimal, or the file dealer.pub
  std::optional<Path> dealt;  // the offline dealer's answer; then only the root's name is needed
};

// The root, or what must be carried to the offline dealer before the ceremony can continue.
using DealingOutcome = std::variant<EpochRecord, ceremony::ToDealer>;

// Has a new RSA key dealt, and has an X.509 root sign its own certificate.
CommandResult<DealingOutcome> deal_root(Client& client, const DealingParams& params,
                                        std::uint16_t modulus_bits);

// What deal_root() would propose, for callers that open the ceremony beforehand.
CommandResult<ceremony::Proposal> propose_dealing(const Client& client, const DealingParams& params,
                                                  std::uint16_t modulus_bits);

// The root without its terms. Fails with `usage` if purpose, threshold or members are missing.
CommandResult<ceremony::NewRoot> root_to_deal(const home::Roster& roster, const RootParams& params);

// Reads DealingParams::dealer.
CommandResult<ed25519::Point> typed_dealer(const std::string& typed);
// The identity of a dealer in this process. The home keeps it until the root exists, since
// operators may take days.
Result<ed25519::SigningKey> local_dealer(const Client& client, const std::string& root);

// Leads the ceremony. `dealer` deals at most once for a proposal, because the home keeps its deal.
// If `dealer` is null, it stops when the offline dealer is needed.
CommandResult<DealingOutcome> lead_dealing(Client& client, const QuorumSnapshot& snapshot,
                                           const ceremony::Proposal& proposal,
                                           const Signers& signers, const Dealer* dealer);

// Continues with the offline dealer's file, which must answer a proposal of this home.
CommandResult<EpochRecord> lead_dealt(Client& client, const std::string& root, ceremony::Kind kind,
                                      const Path& file);

}  // namespace quorate::operations
