// A slow token limits the signing rate if every batch has to unseal the share. With
// `share_exposure` in node.toml, the operator can trade exposure for speed and keep decrypted FROST
// shares in this cache. Each share is stored in guarded memory whose pages are inaccessible between
// uses. All methods are thread-safe.

#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <utility>

#include "crypto/ed25519/point.h"
#include "crypto/frost/signer.h"
#include "node/custody/backend.h"
#include "node/custody/guarded.h"

namespace quorate::custody {

class OpenShares {
 public:
  // An idle timeout that never expires. `longest_ms` still applies.
  static constexpr std::uint64_t always = UINT64_MAX;
  // The maximum lifetime of a cache entry, however often it is used. Unsealing again is the only
  // way to notice a token that is still present but no longer allows the use of its keys.
  static constexpr std::uint64_t longest_ms = 60'000;

  // `idle_ms` is how long a share stays cached after its last use. Zero disables the cache.
  explicit OpenShares(std::uint64_t idle_ms) : idle_ms_(idle_ms) {}

  // Identifies a share and the key under which it is sealed.
  struct Name {
    ed25519::Point verification_share;
    frost::Identifier holder;
    frost::Epoch epoch;
    KeyId key;
  };

  bool is_on() const { return idle_ms_ > 0; }
  // Returns a copy of the share for a single use, and restarts its idle timeout. Returns nothing if
  // the share is not cached or has expired.
  std::optional<frost::Share> find(const Name& name, std::int64_t now_ms);
  // Caches a copy of `share`, unless the cache is disabled.
  void keep(const Name& name, const frost::Share& share, std::int64_t now_ms);

  // Wipes the entries that have expired.
  void forget_over(std::int64_t now_ms);
  void forget(const KeyId& key);
  void forget_all();

 private:
  struct CachedShare {
    GuardedMemory secret;
    std::int64_t opened_ms;
    std::int64_t used_ms;
  };
  bool is_over(const CachedShare& cached, std::int64_t now_ms) const;

  const std::uint64_t idle_ms_;
  std::mutex mutex_;
  std::map<std::pair<KeyId, ed25519::Point>, CachedShare> cached_;
};

}  // namespace quorate::custody
