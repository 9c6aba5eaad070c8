// The dealer holds a whole key and splits it into shares, once. It runs in the client's own process,
// or on a machine without a network. Call protect_secrets() first.

#pragma once

#include "client/ceremony/rsa_dealer.h"
#include "client/keys/key_file.h"
#include "client/operations/roots/survey.h"

namespace quorate::operations {

// Turns core dumps off and locks memory. Call it before any key is read or made, and before any thread starts.
[[nodiscard]] CommandResult<Done> protect_secrets(const Observer& observer);

struct Dealer {
  ed25519::SigningKey identity;  // signs the deal; an imported Ed25519 key is its own dealer
  std::optional<rsa::PrivateKey> imported_rsa{};
  std::string format{};  // of the file of an imported Ed25519 key

  // Every call gives a different deal, and two deals for one proposal are evidence against the dealer.
  [[nodiscard]] Result<layout::Signed> deal(const ceremony::ToDealer& asked,
                                            const Observer& observer) const;
};

// A dealer for a machine without a network: of the key in `source`, or of a new RSA key if it names no file.
[[nodiscard]] CommandResult<Dealer> offline_dealer(const key_file::Source& source);
// Fails with `usage` if the dealer's key does not suit the proposal.
[[nodiscard]] CommandResult<Done> check_dealer(const Dealer& dealer,
                                               const ceremony::Proposal& proposal);

// Fails with `usage` if a key from a file of this format may not get this purpose.
[[nodiscard]] CommandResult<Done> check_key_purpose(const std::string& purpose,
                                                    const std::string& format);

}  // namespace quorate::operations
