// A provider's keys: its JWK set (RFC 7517), as it was fetched or as a file pins it.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/oidc/public_key.h"
#include "proto/oidc/token.h"

namespace quorate::oidc {

inline constexpr std::size_t largest_document = std::size_t{256} * 1024;

class KeySet {
 public:
  static constexpr std::size_t most_keys = 64;

  // RFC 7517, section 5: a key that is broken, too weak, private or of a type that we don't know is
  // passed over, and the others serve. `malformed`: no strict JSON, too long, too many keys; or
  // broken keys and no other, and then the message says what is wrong with the first.
  [[nodiscard]] static Result<KeySet> parse(std::string_view json);

  // SHA-256 of what was parsed: for the log, so that nodes can be compared.
  const ByteArray<32>& sha256() const { return sha256_; }
  std::size_t size() const { return keys_.size(); }

  // The key of exactly this `kid`; of several the one that may sign with the algorithm. Without a
  // `kid`, the one key that may sign with it. Nothing where that does not leave just one.
  const jose::PublicKey* find(const std::optional<std::string>& id, Algorithm algorithm) const;

  // Why find() gives nothing: which keys there are, or what is wrong with the one of this name.
  std::string why_not(const std::optional<std::string>& id) const;

 private:
  struct PassedOver {
    std::string id;  // empty where it has none
    std::string why;
  };

  std::vector<jose::PublicKey> keys_;
  std::vector<PassedOver> broken_;
  ByteArray<32> sha256_{};
};

}  // namespace quorate::oidc
