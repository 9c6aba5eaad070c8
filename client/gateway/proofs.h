// Which keys the person at the other end holds: the facts behind `cnf`. A proof that does not hold
// is no error; it proves nothing, and the verification then says `possession`.
//
//   DPoP            for this method and URL, once
//   SSH             over a challenge that this gateway gave out, once
//   a certificate   that a trusted proxy saw in its handshake

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "client/gateway/question.h"
#include "client/gateway/trust_state.h"
#include "crypto/base/entropy.h"
#include "crypto/base/secret_bytes.h"
#include "proto/attestation/decision.h"
#include "proto/attestation/dpop.h"
#include "proto/attestation/verify.h"
#include "proto/ssh/ssh_key.h"
#include "proto/x509/fields.h"

namespace quorate::gateway {

struct Proofs {
  std::set<attestation::PossessedKey> keys;
  std::optional<attestation::DpopProof> dpop;  // to be remembered where it lets somebody in
  std::string why;  // for the log: what was wrong with those that did not hold
};

// The certificates that proxies forwarded, with the key that each is. One comes again with every
// request of its holder, and to read it takes OpenSSL longer than to verify a signature.
class Certificates {
 public:
  static constexpr std::size_t limit = 1'024;  // then it begins anew

  // As attestation::key_of_certificate().
  Result<attestation::PossessedKey> key_of(const std::string& forwarded);

 private:
  std::map<std::string, attestation::PossessedKey> known_;
};

struct ProofContext {
  std::string audience;   // what this gateway is called
  std::string challenge;  // the open one that the question came with; empty: none
};

Proofs prove(const Question& question, const ProofContext& proof_context,
             Certificates& certificates, std::uint64_t now_s);

// Texts that this gateway gives out and wants back once: for `nonce` in a statement, and for SSH
// keys to sign.
//
//   time, 8 bytes | random, 16 | crypto_auth over what this is for, time and random, 32; all in hex
//
// So a challenge is known again by itself, and asking for many costs this gateway no memory and
// nobody else his own. Only those that let somebody in are remembered, until their time is over.
// The key is one process's: after a restart people ask for another.

class Challenges {
 public:
  using Key = SecretBytes<32>;

  static constexpr std::uint64_t ttl_s = 300;
  static constexpr std::size_t max_used = 65'536;

  explicit Challenges(Key key, std::size_t limit = max_used)
      : key_(std::move(key)), limit_(limit) {}

  // 112 hex digits.
  std::string give(Entropy& entropy, std::uint64_t now_s) const;
  // Whether it is one of ours, still good, and has let nobody in.
  bool is_open(std::string_view challenge, std::uint64_t now_s) const;
  // An open one let somebody in. Where too many did at once, the oldest are forgotten, and no
  // challenge from before them counts any more: never one that was used.
  void use(std::string_view challenge, std::uint64_t now_s);

  std::size_t remembered() const { return used_.size(); }

 private:
  // Time and random, so that they are in the order of their time.
  using Name = ByteArray<24>;

  ByteArray<32> mac(const Name& name) const;
  void forget_oldest();

  Key key_;
  std::size_t limit_;
  std::set<Name> used_;
  std::uint64_t forgotten_until_s_ = 0;  // given before this: not known whether it was used
};

// Client certificates of the roots that [tls] names. One root alone signs them, so they let nobody
// in: an attestation that met the policy, and is bound to a certificate, is denied unless that
// certificate is its subject's own.

class TlsClients {
 public:
  explicit TlsClients(std::vector<ssh::PublicKey> roots) : roots_(std::move(roots)) {}

  // Leaves the decision as it is, or denies: `possession`, `not_yet`, `expired`, `revoked`; and
  // `revocation_stale` while a batch of the certificate's root is missing. Without roots it denies
  // nobody.
  void restrict_to_holder(attestation::Decision& decision, const std::string& forwarded,
                          const TrustState& trust_state, std::uint64_t now_s);

 private:
  // What does not change with time.
  struct Verified {
    std::string common_name;
    x509::Validity validity;
    statement::RootId root_id;
    std::string entry;        // on a revocation list
    std::string fingerprint;  // of its key
  };
  Result<Verified> verify(const std::string& forwarded);

  std::vector<ssh::PublicKey> roots_;
  std::map<std::string, Verified> known_;  // each comes again with every request of its holder
};

}  // namespace quorate::gateway
