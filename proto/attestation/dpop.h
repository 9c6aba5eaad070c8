// DPoP proofs (RFC 9449): a JWT that a client makes for one HTTP request with the key that
// `cnf.jkt` names.
//
//   DpopRequest request{"GET", "https://gw.example/reports", now_s};
//   QUORATE_TRY(const DpopProof proof, verify_dpop(header, request));
//   memory.remember(proof.id, proof.until_s);       // a proof serves once
//   context.possessed_keys = std::set{proof.key};

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/base/result.h"
#include "proto/attestation/verify.h"

namespace quorate::attestation {

inline constexpr std::size_t dpop_limit = 8192;       // characters
inline constexpr std::uint64_t dpop_lifetime_s = 60;  // either side of `iat`
inline constexpr std::size_t dpop_jti_limit = 128;

struct DpopRequest {
  std::string method;  // as it came: "GET"
  std::string url;  // https://HOST[:PORT]/PATH as the client called it; what follows ? is ignored
  std::uint64_t now_s = 0;
  // What must be bound to the proof, where the gateway demands it: the challenge that it gave
  // (section 9), and the token that came along, of which the proof holds the hash (section 4.3).
  std::optional<std::string> nonce = {};
  std::optional<std::string> access_token = {};
};

struct DpopProof {
  PossessedKey key;
  // For a ReplayMemory. Made of `jti` and the key, so that nobody uses up what is another one's:
  // not the proofs of other keys, and no statement, whose ids are shorter.
  std::string id;
  std::uint64_t until_s;  // to be remembered for so long: it is refused for its age then
};

// The value of the one header DPoP; several are a reason to refuse. Fails with
//   malformed          no proof by its form: section 4.3, points 2 to 5 and 7
//   signature_invalid  not signed with the key in its own header
//   message_differs    for another method, URL, nonce or token
//   expired, not_yet   made more than a minute ago, or to come
Result<DpopProof> verify_dpop(std::string_view proof, const DpopRequest& request);

}  // namespace quorate::attestation
