// The trust bundle that may follow the one before, from a file that people write:
//
//   life = "90d"                        how long it holds; 90 days if left out
//   update = "2 of (trust, trust-us)"   who must sign the next one
//
//   [revocation]
//   root = "revocations"                whose revocation list counts
//   list = "revoked"                    and what it is called
//
//   [[root]]                            up to 64
//   name = "trust"
//   operator = "ops-eu"
//   type, key, t, members               may be left out for a root that this client knows
//   issuer, audience, jwks              of `oidc`, instead of `key`; `jwks` is a file, or its text
//
// Version, `prev` and the times are filled in. draft.h writes such a file to begin with.

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/attestation/trust_chain.h"
#include "proto/ceremony/epoch_record.h"

namespace quorate::trust {

using ReadFile = std::function<Result<std::string>(const std::string& path)>;

// An imported root as a bundle has it: 1 of 1, with its own key as the member. Whoever held that can
// sign alone, so nodes sign no bundle that promises more.
ceremony::EpochRecord quorum_of_one(ceremony::EpochRecord imported);

struct BundleInputs {
  const attestation::TrustChain::Link* before;  // null: this is version 1
  const std::vector<ceremony::EpochRecord>& known;
  ReadFile read;
  std::uint64_t now_s;
};

// `configuration`, with file and line, where the text is not as above or makes no bundle.
[[nodiscard]] Result<Bytes> next_bundle(std::string_view text, const std::string& file,
                                        const BundleInputs& surroundings);

}  // namespace quorate::trust
