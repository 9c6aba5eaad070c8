#include "client/gateway/challenges.h"

#include <algorithm>

#include <sodium.h>

#include "crypto/base/hex.h"

namespace quorate::gateway {
namespace {

constexpr std::string_view what_for = "quorate-gateway challenge 1\n";
constexpr std::size_t time_size = 8;
constexpr std::size_t name_size = 24;
constexpr std::size_t challenge_size = name_size + crypto_auth_BYTES;
static_assert(crypto_auth_KEYBYTES == 32 && crypto_auth_BYTES == 32);

std::uint64_t time_of(const ByteArray<name_size>& name) {
  std::uint64_t time_s = 0;
  for (std::size_t i = 0; i < time_size; ++i) time_s = time_s << 8 | name[i];
  return time_s;
}

ByteArray<name_size> name_in(const ByteArray<challenge_size>& challenge) {
  ByteArray<name_size> name;
  std::copy_n(challenge.begin(), name.size(), name.begin());
  return name;
}

}  // namespace

ByteArray<32> Challenges::mac(const Name& name) const {
  ByteArray<what_for.size() + name_size> message;
  std::copy(name.begin(), name.end(), std::copy(what_for.begin(), what_for.end(), message.begin()));
  ByteArray<32> mac;
  crypto_auth(mac.data(), message.data(), message.size(), key_.expose().data());
  return mac;
}

std::string Challenges::give(Entropy& entropy, std::uint64_t now_s) const {
  Name name;
  for (std::size_t i = 0; i < time_size; ++i) {
    name[i] = static_cast<std::uint8_t>(now_s >> (8 * (time_size - 1 - i)));
  }
  entropy.fill(std::span(name).subspan(time_size));
  return to_hex(name) + to_hex(mac(name));
}

bool Challenges::is_open(std::string_view challenge, std::uint64_t now_s) const {
  const auto bytes = from_hex_exactly<challenge_size>(challenge);
  if (!bytes) return false;
  const Name name = name_in(*bytes);
  if (sodium_memcmp(bytes->data() + name_size, mac(name).data(), crypto_auth_BYTES) != 0) {
    return false;
  }
  // One from a future that a clock was set back from is good again when its time comes.
  const std::uint64_t given_s = time_of(name);
  return given_s <= now_s && now_s - given_s < life_s && given_s >= forgotten_until_s_ &&
         !used_.contains(name);
}

void Challenges::use(std::string_view challenge, std::uint64_t now_s) {
  const auto bytes = from_hex_exactly<challenge_size>(challenge);
  if (!bytes) return;
  while (!used_.empty() && time_of(*used_.begin()) + life_s <= now_s) forget_oldest();
  used_.insert(name_in(*bytes));
  while (used_.size() > limit_) forget_oldest();
}

void Challenges::forget_oldest() {
  forgotten_until_s_ = std::max(forgotten_until_s_, time_of(*used_.begin()) + 1);
  used_.erase(used_.begin());
}

}  // namespace quorate::gateway
