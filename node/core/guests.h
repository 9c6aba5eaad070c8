// Access control for guests: clients whose key the node does not know, and who connect to log in
// with an OIDC ID token. Anybody who can reach a node that admits guests can reach this code.
//
// At first a guest may call only `Describe` and `Visit`. A `Visit` presents a request for an SSH
// user certificate with an ID token. If the policy allows that request, the guest gets a
// short-lived pass to have exactly that request signed. Until then, the guest causes no write, gets
// no nonce, and counts against no limit that others share.
//
// `Guests` also restricts the clients that connect with an invitation token.

#pragma once

#include <cstdint>
#include <list>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/ed25519/point.h"
#include "node/core/clients.h"
#include "node/core/request_validator.h"
#include "platform/containers/rate_limiter.h"
#include "proto/ceremony/signing_session.h"

namespace quorate::node {

// Permission for one guest key to have one specific request signed.
struct GuestPass {
  ed25519::Point key;
  std::string person;
  std::string issuer;  // the OIDC issuer's name in the policy
  ByteArray<32> root;
  ByteArray<32> request;  // SHA-256 of the encoded request, including its evidence
  std::uint64_t given_ms;
};

// The issued passes and their rate limits. Anybody can generate keys, so the use of a pass is
// charged to the person whom the ID token names. All state is in memory, and separate from the
// limits of known clients. Times are monotonic milliseconds.
class Passes {
 public:
  static constexpr std::uint32_t ttl_s = 120;
  // The maximum number of passes per person and in total. At either limit, a new pass evicts the
  // person's oldest pass or the oldest overall, respectively.
  static constexpr std::size_t max_per_person = 4;
  static constexpr std::size_t max_passes = 1'024;
  static constexpr std::size_t given_per_minute = 20;           // per person
  static constexpr std::size_t refused_visits_per_minute = 20;  // per key
  static constexpr std::size_t fetches_per_minute = 240;        // per person
  static constexpr std::size_t signings_per_minute = 120;       // `SignCall` calls per person
  // Limits on nonce pairs per call, per person and in total. The last two apply over the lifetime
  // of a nonce pair, so that guests never occupy more than a fifth of the pool.
  static constexpr std::uint32_t nonce_pairs_at_once = 2;
  static constexpr std::size_t nonce_pairs_per_person = 128;
  static constexpr std::size_t total_nonce_pairs = 2'000;

  // `pair_lifetime_ms` is how long the node keeps a pair of nonces.
  explicit Passes(std::uint64_t pair_lifetime_ms);

  // Stores the pass, replacing any earlier pass of the same key. Returns false if the person has
  // reached `given_per_minute`.
  [[nodiscard]] bool give(GuestPass pass);
  // Returns the key's unexpired pass, or null. The pointer is valid until the next `give()`.
  const GuestPass* find(const ed25519::Point& key, std::uint64_t now_ms) const;

  bool may_visit(const ed25519::Point& key, std::uint64_t now_ms) const;
  void count_refused_visit(const ed25519::Point& key, std::uint64_t now_ms);

  // Each method charges one use, or returns false if that would exceed the limit.
  // `count_nonce_pairs()` charges `nonce_pairs_at_once` nonce pairs.
  [[nodiscard]] bool count_nonce_pairs(const GuestPass& pass, std::uint64_t now_ms);
  [[nodiscard]] bool count_fetch(const GuestPass& pass, std::uint64_t now_ms);
  [[nodiscard]] bool count_signing(const GuestPass& pass, std::uint64_t now_ms);

 private:
  std::list<GuestPass> passes_;  // the oldest first
  containers::RateLimiter given_;
  containers::RateLimiter refused_;
  containers::RateLimiter fetches_;
  containers::RateLimiter signings_;
  containers::RateLimiter pairs_;
  containers::RateLimiter all_nonce_pairs_;
};

class Guests {
 public:
  Guests(const Clients& clients, const policy::Policy& policy, const Roots& roots,
         RequestValidator& request_validator)
      : clients_(clients), policy_(policy), roots_(roots), validator_(request_validator) {}

  // Refuses a call that a guest or an invitation token may not make, without side effects. Calls
  // from other clients always pass.
  Answered<Done> check_call_allowed(const ClientCall& incoming, const Now& now) const;
  // Like `check_call_allowed()`, but also charges the call to the limits of the guest's pass.
  // `Core::handle()` runs this check on every call before routing it.
  Answered<Done> admit(const ClientCall& incoming, const Now& now);
  // Validates a `Visit` and issues a pass. Fails with `provider_pending` while an OIDC provider's
  // keys are being fetched.
  Answered<Pass> answer(const ed25519::Point& client, const Visit& call, const Now& now);

 private:
  Answered<GuestPass> validate_visit(const ed25519::Point& client, const Visit& call,
                                     const Now& now);

  const Clients& clients_;
  const policy::Policy& policy_;
  const Roots& roots_;
  RequestValidator& validator_;
  Passes passes_{ceremony::pair_lifetime_ms};
};

// Returns whether a login in the policy names `root`, or a root that `root` directly or indirectly
// succeeds.
bool is_for_logins(const policy::Policy& policy, const std::string& root);

}  // namespace quorate::node
