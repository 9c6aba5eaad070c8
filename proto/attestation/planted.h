// The bodies of this module's planted bugs (crypto/base/plant.h). Empty in a release.

#pragma once

#include "planting.h"
#include "proto/attestation/verify.h"

#if QUORATE_PLANT
namespace quorate::attestation::planted {

// trusted_keyid: whichever root's key made a signature, it is the word of the root that its keyid
// names.
inline void trust_keyids(Endorsements& vouching, const Envelope& envelope, const Policy& policy,
                         const TokenValidator* tokens, std::uint64_t now_s) {
  for (const EnvelopeSignature& signature : envelope.signatures) {
    const Root* hinted = policy.hinted(signature.keyid);
    if (hinted == nullptr) continue;
    const Envelope without{envelope.payload_type, envelope.payload, {{"", signature.sig}}};
    const Endorsements found = who_vouches(without, policy, tokens, now_s);
    if (!found.names.empty()) vouching.names.insert(hinted->trust.name);
  }
}

}  // namespace quorate::attestation::planted
#endif
