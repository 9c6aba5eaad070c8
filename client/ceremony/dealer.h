// What the dealer of an RSA root does, and the holder of a key that is imported.

#pragma once

#include <functional>

#include "client/ceremony/leader.h"
#include "crypto/base/entropy.h"
#include "crypto/ed25519/signing_key.h"
#include "crypto/rsa/private_key.h"
#include "proto/ceremony/rsa.h"

namespace quorate::ceremony {

// What the dealer of an RSA root does: from hellos and openings to his one deal.

struct RsaDealer {
  const ed25519::SigningKey& identity;        // the dealer's key of the proposal
  const rsa::PrivateKey* imported = nullptr;  // null: he makes one
  std::function<void(const rsa::Progress&)> report{};
};

// A key that was made, and all shares, are wiped when it returns. Everything random comes of `own`
// and of the members' openings together. As with deal_key(), every call gives another deal: store
// it before it is sent. Fails as check_hellos() and check_opening() do, and with `base_differs`
// where the proposal names another dealer or key.
Result<encoding::Signed> deal_rsa(const ToDealer& to_dealer, const RsaDealer& dealer, Entropy& own);

// What the holder of a key does in its import.

// His deal upon these hellos, signed with the key itself; the polynomial is gone afterwards. Every
// call gives another, and two are evidence against him: store it durably before it is sent, and
// answer with the stored one from then on. Fails as check_hellos() does, and with `base_differs`
// where the proposal is not the import of this key.
Result<Signed> deal_key(const ceremony::Proposal& proposal, const std::vector<Signed>& hellos,
                        const ed25519::SigningKey& key, Entropy& entropy);

// Only when every member has said on its own channel that the root is active. The certificate is
// not enough: a member that lies can withhold its confirm from the others later, and the key is
// lost.
[[nodiscard]] bool may_destroy_key(const std::variant<Finished, Failed>& end);

// Whether he may deal in `second` after he has dealt in `first`: fewer than a threshold of the
// first one's members are left out, or a threshold of them signed an abort, which `aborts` may
// hold. Else both could come alive, and nothing orders them.
[[nodiscard]] bool may_import_again(const ceremony::Proposal& first,
                                    const std::vector<Signed>& aborts,
                                    const ceremony::Proposal& second);

}  // namespace quorate::ceremony
