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
// Version, `prev` and the times are filled in. draft() writes such a file to begin with.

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
Result<Bytes> next_bundle(std::string_view text, const std::string& file,
                          const BundleInputs& inputs);

// The file that next_bundle() reads, to begin with: what the newest bundle says, or, where there is
// none, the roots that this client knows.

// `operator_name` is written where nobody has said who runs a root. Known roots that the bundle
// does not have stand there as comments; those that it has, with threshold and members as `known`
// has them now.
std::string draft(const attestation::TrustChain::Link* before,
                  const std::vector<ceremony::EpochRecord>& known,
                  const std::string& operator_name);

// The same of a bundle that somebody else wrote, to be read before it is signed: printable ASCII in
// lines, so that nothing in it moves the cursor or looks like something else.
std::string on_screen(const attestation::TrustChain::Link& proposed);

}  // namespace quorate::trust
