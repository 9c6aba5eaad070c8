// Builds the next trust bundle. A bundle is canonical JSON that is chained to its predecessor by a
// hash, so operators do not write it directly. They edit a TOML file:
//
//   life = "90d"                        the bundle's lifetime; 90 days by default
//   update = "2 of (trust, trust-us)"   the roots that must sign the bundle after this one
//
//   [revocation]
//   root = "revocations"                the root that signs the revocation list
//   list = "revoked"                    the name of that list
//
//   [[root]]                            up to 64
//   name = "trust"
//   operator = "ops-eu"
//   type, key, t, members               may be left out for a root that this client knows
//   issuer, audience, jwks              replace `key` for type `oidc`; `jwks` is a path or JSON
//
// `draft()` generates such a file as a starting point. `next_bundle()` converts it, and adds the
// version, `prev` and the times.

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

namespace quorate::revocation {

using ReadFile = std::function<Result<std::string>(const std::string& path)>;

// Returns an imported root as a bundle must describe it: 1 of 1, with the root's own key as the
// only member. Whoever had the key before its import can still sign alone, so nodes refuse a bundle
// that claims a higher threshold.
ceremony::EpochRecord quorum_of_one(ceremony::EpochRecord imported);

struct BundleInputs {
  const attestation::TrustChain::Link* before;  // the previous bundle; null for version 1
  const std::vector<ceremony::EpochRecord>& known;
  ReadFile read;
  std::uint64_t now_s;
};

// Returns the unsigned payload of the bundle that the TOML in `text` describes. If the text is
// invalid or yields an invalid bundle, it fails with `configuration` and a message that names
// `file` and, where possible, the line.
Result<Bytes> next_bundle(std::string_view text, const std::string& file,
                          const BundleInputs& inputs);

// Returns a TOML file for `next_bundle()` that repeats the bundle `before`, with thresholds and
// members updated from `known`. Eligible roots of `known` that the bundle lacks are appended as
// comments. If `before` is null, the file lists all eligible roots of `known`. New roots get
// `operator_name` as their operator.
std::string draft(const attestation::TrustChain::Link* before,
                  const std::vector<ceremony::EpochRecord>& known,
                  const std::string& operator_name);

// Renders a bundle that somebody else proposed as TOML, for review before signing. Everything but
// printable ASCII and newlines is replaced, so that the author cannot mislead the reader with
// terminal escapes or Unicode look-alikes.
std::string on_screen(const attestation::TrustChain::Link& proposed);

}  // namespace quorate::revocation
