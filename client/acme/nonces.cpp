#include "client/acme/nonces.h"

#include <sodium/crypto_auth_hmacsha256.h>

#include "crypto/base/base64url.h"
#include "proto/encoding/layout.h"

namespace quorate::front_end {
namespace {

constexpr std::uint64_t nonce_lifetime_ms = 3'600'000;
constexpr std::size_t nonce_half = 16;  // time and random bytes; then as much of the MAC

}  // namespace

Nonces::Nonces(Entropy& entropy, std::size_t max_spent) : entropy_(entropy), max_spent_(max_spent) {
  entropy_.fill(key_.writable());
}

ByteArray<32> Nonces::mac_of(ByteView body) const {
  ByteArray<32> mac{};
  crypto_auth_hmacsha256(mac.data(), body.data(), body.size(), key_.expose().data());
  return mac;
}

std::string Nonces::make(std::uint64_t now_ms) {
  ByteArray<8> random{};
  entropy_.fill(random);
  encoding::Writer out;
  const ByteArray<32> mac = mac_of(out.u64(now_ms).raw(random).bytes());
  return to_base64url(out.raw(ByteView(mac).first(nonce_half)).bytes());
}

bool Nonces::spend(ByteView nonce, std::uint64_t now_ms) {
  if (nonce.size() != 2 * nonce_half) return false;
  const ByteArray<32> mac = mac_of(nonce.first(nonce_half));
  if (sodium_memcmp(mac.data(), nonce.last(nonce_half).data(), nonce_half) != 0) return false;
  encoding::Reader in(nonce);
  const std::uint64_t created_ms = in.u64("time").value_or(0);
  const std::uint64_t random = in.u64("random").value_or(0);
  if (created_ms + nonce_lifetime_ms <= now_ms || !spent_.emplace(created_ms, random).second)
    return false;
  while (spent_.begin()->first + nonce_lifetime_ms <= now_ms) spent_.erase(spent_.begin());
  if (spent_.size() >= max_spent_) {
    spent_.clear();
    entropy_.fill(key_.writable());
  }
  return true;
}

}  // namespace quorate::front_end
