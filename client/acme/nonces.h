// Anti-replay nonces (RFC 8555 section 6.5). A nonce is a time, random bytes and a MAC, so giving
// one out costs no memory. Only spent ones are kept, for the hour in which they would serve.

#pragma once

#include <set>
#include <string>
#include <utility>

#include "crypto/base/entropy.h"
#include "crypto/base/secret_bytes.h"

namespace quorate::front_end {

class Nonces {
 public:
  // With `max_spent` of them the MAC gets a new key, which voids all that were given out.
  explicit Nonces(Entropy& entropy, std::size_t max_spent = 1'000'000);

  // In base64url.
  std::string make(std::uint64_t now_ms);
  // Whether it is ours, fresh and not spent yet.
  [[nodiscard]] bool spend(ByteView nonce, std::uint64_t now_ms);

 private:
  ByteArray<32> mac_of(ByteView body) const;

  Entropy& entropy_;
  std::size_t max_spent_;
  SecretBytes<32> key_;
  std::set<std::pair<std::uint64_t, std::uint64_t>> spent_;  // time and random bytes
};

}  // namespace quorate::front_end
