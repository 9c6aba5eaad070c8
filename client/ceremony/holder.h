// What the holder of a key does in its import.

#pragma once

#include "client/ceremony/leader.h"
#include "crypto/base/entropy.h"
#include "crypto/ed25519/signing_key.h"

namespace quorate::ceremony_leader {

// His deal upon these hellos, signed with the key itself; the polynomial is gone afterwards. Every
// call gives another, and two are evidence against him: store it durably before it is sent, and
// answer with the stored one from then on. Fails as check_hellos() does, and with `base_differs`
// where the proposal is not the import of this key.
[[nodiscard]] Result<Signed> deal_key(const ceremony::Proposal& proposal,
                                      const std::vector<Signed>& hellos,
                                      const ed25519::SigningKey& key, Entropy& entropy);

// Only when every member has said on its own channel that the root is active. The certificate is not
// enough: a member that lies can withhold its confirm from the others later, and the key is lost.
[[nodiscard]] bool may_destroy_key(const std::variant<Finished, Failed>& end);

// Whether he may deal in `second` after he has dealt in `first`: fewer than a threshold of the first
// one's members are left out, or a threshold of them signed an abort, which `aborts` may hold. Else
// both could come alive, and nothing orders them.
[[nodiscard]] bool may_import_again(const ceremony::Proposal& first,
                                    const std::vector<Signed>& aborts,
                                    const ceremony::Proposal& second);

}  // namespace quorate::ceremony_leader
