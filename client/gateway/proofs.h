// Which keys the person at the other end holds: the facts behind `cnf`. A proof that does not hold
// is no error; it proves nothing, and the verification then says `possession`.
//
//   DPoP            for this method and URL, once
//   SSH             over a challenge that this gateway gave out, once
//   a certificate   that a trusted proxy saw in its handshake

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "client/gateway/question.h"
#include "proto/attestation/dpop.h"
#include "proto/attestation/verify.h"

namespace quorate::gateway {

struct Proofs {
  std::set<attestation::HeldKey> keys;
  std::optional<attestation::DpopProof> dpop;  // to be remembered where it lets somebody in
  std::string why;  // for the log: what was wrong with those that did not hold
};

// The certificates that proxies forwarded, with the key that each is. One comes again with every
// request of its holder, and to read it takes OpenSSL longer than to verify a signature.
class Certificates {
 public:
  static constexpr std::size_t limit = 1'024;  // then it begins anew

  // As attestation::key_of_certificate().
  [[nodiscard]] Result<attestation::HeldKey> key_of(const std::string& forwarded);

 private:
  std::map<std::string, attestation::HeldKey> known_;
};

struct Asker {
  std::string audience;   // what this gateway is called
  std::string challenge;  // the open one that the question came with; empty: none
};

Proofs prove(const Question& question, const Asker& asker, Certificates& certificates,
             std::uint64_t now_s);

}  // namespace quorate::gateway
