// What the dealer of an RSA root does: from hellos and openings to his one deal.

#pragma once

#include <functional>

#include "crypto/rsa/private_key.h"
#include "proto/ceremony/dealer_file.h"

namespace quorate::ceremony_leader {

struct RsaDealer {
  const ed25519::SigningKey& identity;        // the dealer's key of the proposal
  const rsa::PrivateKey* imported = nullptr;  // null: he makes one
  std::function<void(const rsa::Progress&)> report{};
};

// A key that was made, and all shares, are wiped when it returns. Everything random comes of `own`
// and of the members' openings together. As with deal_key(), every call gives another deal: store it before it is
// sent. Fails as check_hellos() and check_opening() do, and with `base_differs` where the
// proposal names another dealer or key.
[[nodiscard]] Result<layout::Signed> deal_rsa(const ceremony::ToDealer& asked,
                                              const RsaDealer& dealer, Entropy& own);

}  // namespace quorate::ceremony_leader
