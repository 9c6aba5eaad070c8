#include "proto/ssh/network.h"

#include <algorithm>
#include <array>
#include <bit>

#include <arpa/inet.h>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::ssh {
namespace {

// The prefix length in decimal, without sign and leading zeros.
std::optional<unsigned> prefix_length(std::string_view text, unsigned max_bits) {
  const auto value = whole_number<unsigned>(text);
  if (!value || *value > max_bits) return std::nullopt;
  if (text.size() > 1 && text.front() == '0') return std::nullopt;
  return value;
}

bool bit_at(ByteView address, unsigned bit) { return (address[bit / 8] >> (7 - bit % 8) & 1) != 0; }

// As it was written: bits may be set after the length, and an address alone has all its bits.
struct Written {
  ByteArray<16> address;
  std::size_t size;
  unsigned length;
  bool has_length;
};

std::optional<Written> read_written(std::string_view text) {
  const std::size_t slash = text.find('/');
  const std::string address(text.substr(0, slash));
  const bool is_v6 = address.find(':') != std::string::npos;
  Written out{{}, is_v6 ? std::size_t{16} : 4, 0, slash != std::string_view::npos};
  if (inet_pton(is_v6 ? AF_INET6 : AF_INET, address.c_str(), out.address.data()) != 1) {
    return std::nullopt;
  }
  const auto max_bits = static_cast<unsigned>(8 * out.size);
  const auto length = out.has_length ? prefix_length(text.substr(slash + 1), max_bits) : max_bits;
  if (!length) return std::nullopt;
  out.length = *length;
  return out;
}

// Whether there was nothing to clear.
bool clear_after_length(Written& written) {
  const ByteArray<16> before = written.address;
  for (unsigned bit = written.length; bit < 8 * written.size; ++bit) {
    written.address[bit / 8] &= static_cast<std::uint8_t>(~(0x80U >> bit % 8));
  }
  return written.address == before;
}

}  // namespace

std::optional<Network> Network::parse(std::string_view text) {
  std::optional<Written> written = read_written(text);
  if (!written || !written->has_length || !clear_after_length(*written)) return std::nullopt;
  return Network(written->address, written->size, written->length);
}

Result<Network> Network::read(std::string_view text) {
  std::optional<Written> written = read_written(text);
  if (!written) {
    return fail(Code::usage, "`" + printable(text) +
                                 "` is not a network: write one as 10.0.0.0/8 or 2001:db8::/32, "
                                 "and a single address as 10.1.2.3");
  }
  const bool is_whole = clear_after_length(*written);
  const Network network(written->address, written->size, written->length);
  if (is_whole) return network;
  return fail(Code::usage,
              "`" + std::string(text) + "` has bits set after its length: write " + network.text());
}

std::optional<std::vector<Network>> Network::parse_list(std::string_view list) {
  std::vector<Network> networks;
  for (const std::string_view entry : split(list, ',')) {
    const std::optional<Network> network = parse(entry);
    if (!network) return std::nullopt;
    networks.push_back(*network);
  }
  return networks;
}

std::string Network::text() const {
  std::array<char, INET6_ADDRSTRLEN> out{};
  inet_ntop(size_ == 16 ? AF_INET6 : AF_INET, address_.data(), out.data(), out.size());
  return std::string(out.data()) + "/" + std::to_string(length_);
}

bool Network::contains(const Network& inner) const {
  if (size_ != inner.size_ || length_ > inner.length_) return false;
  for (unsigned bit = 0; bit < length_; ++bit) {
    if (bit_at(address_, bit) != bit_at(inner.address_, bit)) return false;
  }
  return true;
}

Bytes Network::masked() const {
  Written mask{{}, size_, length_, true};
  mask.address.fill(0xff);
  clear_after_length(mask);
  Bytes out;
  append(out, ByteView(address_).first(size_));
  append(out, ByteView(mask.address).first(size_));
  return out;
}

std::optional<Network> Network::from_masked(ByteView bytes) {
  if (bytes.size() != 8 && bytes.size() != 32) return std::nullopt;
  Written written{{}, bytes.size() / 2, 0, true};
  std::copy_n(bytes.begin(), written.size, written.address.begin());
  for (const std::uint8_t byte : bytes.last(written.size))
    written.length += static_cast<unsigned>(std::popcount(byte));
  clear_after_length(written);
  const Network network(written.address, written.size, written.length);
  if (text_of(network.masked()) != text_of(bytes)) return std::nullopt;
  return network;
}

}  // namespace quorate::ssh
