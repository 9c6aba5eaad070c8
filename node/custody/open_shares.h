// Shares that stay open between signatures, where a token takes long for each use: `share_exposure`
// in node.toml. What is kept is a copy in guarded memory that nothing can read or write between two
// uses. From any thread.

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
  static constexpr std::uint64_t always = UINT64_MAX;
  // After which a share is opened by the token again, however much it is used: a token that is there
  // and refuses its keys shows in nothing else.
  static constexpr std::uint64_t longest_ms = 60'000;

  // How long a share stays open after it was used. 0: it does not stay open at all.
  explicit OpenShares(std::uint64_t idle_ms) : idle_ms_(idle_ms) {}

  // Which share it is, and the key under which it is sealed.
  struct Name {
    ed25519::Point verification_share;
    frost::Identifier holder;
    frost::Epoch epoch;
    KeyId key;
  };

  bool is_on() const { return idle_ms_ > 0; }
  // For one use.
  std::optional<frost::Share> find(const Name& name, std::int64_t now_ms);
  void keep(const Name& name, const frost::Share& share, std::int64_t now_ms);

  // Those whose time is over.
  void forget_over(std::int64_t now_ms);
  void forget(const KeyId& key);
  void forget_all();

 private:
  struct Kept {
    GuardedMemory secret;
    std::int64_t opened_ms;
    std::int64_t used_ms;
  };
  bool is_over(const Kept& cached, std::int64_t now_ms) const;

  const std::uint64_t idle_ms_;
  std::mutex mutex_;
  std::map<std::pair<KeyId, ed25519::Point>, Kept> kept_;
};

}  // namespace quorate::custody
