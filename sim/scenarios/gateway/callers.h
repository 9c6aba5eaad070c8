// Whoever comes to a gateway with an attestation: honest people, and those who have only a part of
// what it takes, and tricks. What exactly they bring follows from the seed and the time.
//
//   Callers callers(seed, gateway.described());
//   const Call call = callers.next(now_s);
//   gateway.decide(call.envelope, now_s)

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "crypto/ed25519/signing_key.h"
#include "sim/scenarios/gateway/slow_gateway.h"
#include "sim/world/stream.h"

namespace quorate::sim {

struct Call {
  std::string_view trick;  // its name in tricks.h
  std::string envelope;
};

class Callers {
 public:
  Callers(Seed seed, const SlowGateway& gateway);

  Call next(std::uint64_t now_s);

 private:
  const SlowGateway& gateway_;
  Stream stream_;
  std::map<std::string, ed25519::SigningKey> keys_;  // of the roots and of a stranger
  std::string last_;                                 // the envelope before
};

}  // namespace quorate::sim
