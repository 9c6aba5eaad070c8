// Where a connection comes from, as far as limits tell places apart.

#pragma once

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <iterator>
#include <map>

namespace quorate::server {

// An IPv4 address, or an IPv6 /64: whoever has one address in that has all of them.
using Network = boost::asio::ip::address;

inline Network network_of(const boost::asio::ip::address& address) {
  namespace ip = boost::asio::ip;
  if (address.is_v4()) return address;
  if (address.to_v6().is_v4_mapped()) return ip::make_address_v4(ip::v4_mapped, address.to_v6());
  auto bytes = address.to_v6().to_bytes();
  std::fill(std::next(bytes.begin(), 8), bytes.end(), 0);
  return ip::address_v6(bytes);
}

// How many places each network has.
class NetworkCounts {
 public:
  void add(const Network& network) { ++counts_[network]; }
  void remove(const Network& network) {
    if (--counts_.at(network) == 0) counts_.erase(network);
  }
  std::size_t of(const Network& network) const {
    const auto found = counts_.find(network);
    return found == counts_.end() ? 0 : found->second;
  }
  std::size_t most() const {
    std::size_t found = 0;
    for (const auto& [network, count] : counts_) found = std::max(found, count);
    return found;
  }

 private:
  std::map<Network, std::size_t> counts_;
};

}  // namespace quorate::server
