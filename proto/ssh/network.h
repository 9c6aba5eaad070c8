// ADDRESS/LENGTH, as sshd reads source-address: 10.0.0.0/8, 2001:db8::/32.

#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"

namespace quorate::ssh {

class Network {
 public:
  // None where the text is no address with a length, or has bits set after the length: sshd denies
  // a login with such, though ssh-keygen writes and shows the certificate without a word.
  static std::optional<Network> parse(std::string_view text);
  // As people write it: an address alone is that one address. `usage`, with what to write instead,
  // where the text is neither that nor a network.
  static Result<Network> read(std::string_view text);
  // Comma-separated, at least one.
  static std::optional<std::vector<Network>> parse_list(std::string_view list);

  // Whether every address of `inner` is one of this network.
  bool contains(const Network& inner) const;
  // ADDRESS/LENGTH, which parse() reads.
  std::string text() const;

  // Address ‖ mask, 8 or 32 bytes, as X.509's name constraints have it.
  Bytes masked() const;
  // None for what masked() would not have written.
  static std::optional<Network> from_masked(ByteView bytes);

 private:
  Network(const ByteArray<16>& address, std::size_t size, unsigned length)
      : address_(address), size_(size), length_(length) {}

  ByteArray<16> address_;
  std::size_t size_;  // 4 or 16 bytes
  unsigned length_;   // bits
};

}  // namespace quorate::ssh
