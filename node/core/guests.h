// What a key may ask that the configuration does not have. Until it has shown a valid ID token, nothing
// is written for it, it gets no nonce, and it counts against no limit that others share.

#pragma once

#include <cstdint>
#include <list>
#include <string>

#include "crypto/base/bytes.h"
#include "crypto/ed25519/point.h"
#include "node/core/clients.h"
#include "node/core/judge.h"
#include "platform/containers/rate_limiter.h"
#include "proto/ceremony/signing_session.h"

namespace quorate::node {

// The passes of guests: keys that the node does not know, and that showed a request which its policy
// allows. Anybody can make keys, so what a pass may use is counted for the person whom the request's ID
// token names. All of it is in memory, and apart from the limits of clients.
//
// Times are milliseconds of a clock that never goes back.

struct GuestPass {
  ed25519::Point key;
  std::string person;
  std::string issuer;  // its name in the policy
  ByteArray<32> root;
  ByteArray<32> request;  // SHA-256 of its bytes, with the evidence
  std::uint64_t given_ms;
};

class Passes {
 public:
  static constexpr std::uint32_t life_s = 120;
  // Beyond either, the oldest pass ends: that person's, or anybody's.
  static constexpr std::size_t most_of_a_person = 4;
  static constexpr std::size_t most = 1'024;
  static constexpr std::size_t given_a_minute = 20;           // to a person
  static constexpr std::size_t refused_visits_a_minute = 20;  // of a key
  static constexpr std::size_t fetches_a_minute = 240;        // by a person
  static constexpr std::size_t signings_a_minute = 120;       // asks, by a person
  // Within the life of a pair, so that guests never hold more than a fifth of the pool.
  static constexpr std::uint32_t pairs_at_once = 2;
  static constexpr std::size_t pairs_of_a_person = 128;
  static constexpr std::size_t pairs_of_all = 2'000;

  // `pair_life_ms` is how long the node keeps a pair of nonces.
  explicit Passes(std::uint64_t pair_life_ms);

  // In the place of the key's last one. False: this person was given too many.
  [[nodiscard]] bool give(GuestPass pass);
  // Null if the key has none that lasts. Valid until the next give().
  const GuestPass* find(const ed25519::Point& key, std::uint64_t now_ms) const;

  bool may_visit(const ed25519::Point& key, std::uint64_t now_ms) const;
  void count_refused_visit(const ed25519::Point& key, std::uint64_t now_ms);

  // Each counts the use, unless it is beyond the limit: then false.
  [[nodiscard]] bool count_pairs(const GuestPass& pass, std::uint64_t now_ms);  // pairs_at_once
  [[nodiscard]] bool count_fetch(const GuestPass& pass, std::uint64_t now_ms);
  [[nodiscard]] bool count_signing(const GuestPass& pass, std::uint64_t now_ms);

 private:
  std::list<GuestPass> passes_;  // the oldest first
  RateLimiter given_;
  RateLimiter refused_;
  RateLimiter fetches_;
  RateLimiter signings_;
  RateLimiter pairs_;
  RateLimiter all_pairs_;
};

class Guests {
 public:
  Guests(const Clients& clients, const policy::Policy& policy, const Roots& roots, Judge& judge)
      : clients_(clients), policy_(policy), roots_(roots), judge_(judge) {}

  // Refuses what a guest has no pass for, and changes nothing.
  Answered<Done> may_ask(const Asked& incoming, const Now& now) const;
  // The same, and counts the ask against the limits of its pass. Every ask passes here first.
  Answered<Done> admit(const Asked& incoming, const Now& now);
  // Fails with `provider_pending` while a provider's keys are being fetched.
  Answered<Pass> answer(const ed25519::Point& client, const Visit& ask, const Now& now);

 private:
  Answered<GuestPass> judge_visit(const ed25519::Point& client, const Visit& ask, const Now& now);

  const Clients& clients_;
  const policy::Policy& policy_;
  const Roots& roots_;
  Judge& judge_;
  Passes passes_{signing::pair_life_ms};
};

// Whether a login of the policy names the root, or one that it replaces.
bool is_for_logins(const policy::Policy& policy, const std::string& root);

}  // namespace quorate::node
