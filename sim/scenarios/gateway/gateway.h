// A gateway of a simulated world: the real verifier under a policy of up to five roots, with all
// that a gateway knows. What the roots are, who runs them and what the rule demands follows from
// the seed.
//
//   Gateway gateway(seed, begin_s);
//   gateway.decide(envelope, now_s).is_allowed()
//
// A threshold root signs like one key, so here it is one.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "crypto/ed25519/signing_key.h"
#include "proto/attestation/verify.h"
#include "sim/scenarios/gateway/slow_gateway.h"
#include "sim/world/stream.h"

namespace quorate::sim {

class Gateway {
 public:
  // `begin_s`: when its world begins, unix time.
  Gateway(Seed seed, std::uint64_t begin_s);
  // It refers to itself.
  Gateway(const Gateway&) = delete;
  Gateway& operator=(const Gateway&) = delete;
  ~Gateway() = default;

  attestation::Decision decide(const std::string& envelope, std::uint64_t now_s,
                               const Arrival& arrival = {});
  // A new list, which may name a further person, and a new bundle.
  void take_list(std::uint64_t now_s, const std::string& revoked);
  void take_bundle();

  // The same gateway, as whoever set it up describes it: for the second evaluator, and for those
  // who come.
  const SlowGateway& described() const { return described_; }
  // Of the root of this name, or of a stranger.
  static ed25519::SigningKey key_of(Seed seed, const std::string& name);

 private:
  class Memory final : public attestation::ReplayMemory {
   public:
    Result<Answer> remember(const std::string& jti, std::uint64_t /*until_s*/) override {
      return used_.insert(jti).second ? Answer::fresh : Answer::seen;
    }

   private:
    std::set<std::string> used_;
  };

  SlowGateway described_;
  attestation::Policy policy_;
  std::vector<statement::RevocationContents> lists_;
  attestation::Revocations revocations_;
  Memory memory_;
  attestation::SignatureCache signature_cache_{64};  // small, so that it overflows
  attestation::Context context_;
};

// Whoever comes to a gateway with an attestation: honest people, and those who have only a part of
// what it takes, and tricks. What exactly they bring follows from the seed and the time.
//
//   Callers callers(seed, gateway.described());
//   const GatewayCall call = callers.next(now_s);
//   gateway.decide(call.envelope, now_s)

struct GatewayCall {
  std::string_view trick;  // its name in tricks.h
  std::string envelope;
};

class Callers {
 public:
  Callers(Seed seed, const SlowGateway& gateway);

  GatewayCall next(std::uint64_t now_s);
  // What all roots give a login: version 2, for up to twelve hours.
  GatewayCall log_in(std::uint64_t now_s);

 private:
  const SlowGateway& gateway_;
  Stream stream_;
  std::map<std::string, ed25519::SigningKey> keys_;  // of the roots and of a stranger
  std::string last_;                                 // the envelope before
};

// One browser's session through a working day, while lists and bundles change, the nodes are kept
// from the gateway, its person is revoked, and a thief shows its statement. Returns the first
// decision on which the second evaluator differs.
std::optional<std::string> play_working_day(Seed seed, std::uint64_t begin_s);

}  // namespace quorate::sim
