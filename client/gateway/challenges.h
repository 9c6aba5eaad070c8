// Texts that this gateway gives out and wants back once: for `nonce` in a statement, and for SSH
// keys to sign.
//
//   time, 8 bytes | random, 16 | crypto_auth over what this is for, time and random, 32; all in hex
//
// So a challenge is known again by itself, and asking for many costs this gateway no memory and
// nobody else his own. Only those that let somebody in are remembered, until their time is over.
// The key is one process's: after a restart people ask for another.

#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "crypto/base/entropy.h"
#include "crypto/base/secret_bytes.h"

namespace quorate::gateway {

class Challenges {
 public:
  using Key = SecretBytes<32>;

  static constexpr std::uint64_t life_s = 300;
  static constexpr std::size_t most_used = 65'536;

  explicit Challenges(Key key, std::size_t limit = most_used)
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

}  // namespace quorate::gateway
