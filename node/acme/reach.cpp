#include "node/acme/reach.h"

#include <algorithm>

namespace quorate::validation {
namespace {

constexpr std::size_t tries_limit = 4;

const std::vector<ssh::Network>& special_networks() {
  static const std::vector<ssh::Network> networks = *ssh::Network::parse_list(
      "0.0.0.0/8,127.0.0.0/8,169.254.0.0/16,224.0.0.0/4,240.0.0.0/4,"
      "100.100.100.200/32,168.63.129.16/32,192.0.0.0/24,"
      "64:ff9b:1::/48,2002::/16,fd20:ce::254/128,"
      "::/96,::1/128,::ffff:0:0/96,64:ff9b::/96,fd00:ec2::/32,fe80::/10,ff00::/8");
  return networks;
}

std::optional<ssh::Network> network_of_one(ByteView address) {
  Bytes masked(address.begin(), address.end());
  masked.resize(2 * address.size(), 0xff);
  return ssh::Network::from_masked(masked);
}

bool has_address(const ssh::Network& network, ByteView address) {
  const std::optional<ssh::Network> alone = network_of_one(address);
  return alone && network.contains(*alone);
}

}  // namespace

bool is_in_reach(const std::vector<ssh::Network>& reach, ByteView address) {
  const std::optional<ssh::Network> alone = network_of_one(address);
  const auto has_it = [&alone](const ssh::Network& wide) { return alone && wide.contains(*alone); };
  const bool is_special = std::ranges::any_of(special_networks(), has_it);
  return std::ranges::any_of(reach, [&](const ssh::Network& entry) {
    const auto has_entry = [&entry](const ssh::Network& wide) { return wide.contains(entry); };
    return has_it(entry) && (!is_special || std::ranges::any_of(special_networks(), has_entry));
  });
}

std::vector<Bytes> addresses_to_try(const std::vector<ssh::Network>& reach,
                                    const std::vector<Bytes>& addresses) {
  std::vector<Bytes> six;
  std::vector<Bytes> four;
  for (const Bytes& address : addresses) {
    std::vector<Bytes>& family = address.size() == 16 ? six : four;
    if (family.size() < tries_limit && std::ranges::find(family, address) == family.end() &&
        is_in_reach(reach, address))
      family.push_back(address);
  }
  std::vector<Bytes> in_turn;
  for (std::size_t i = 0; i < tries_limit; ++i) {
    if (i < six.size()) in_turn.push_back(six[i]);
    if (i < four.size()) in_turn.push_back(four[i]);
  }
  in_turn.resize(std::min(in_turn.size(), tries_limit));
  return in_turn;
}

std::vector<std::string> closed_networks(const probe::DnsSettings& dns) {
  std::vector<probe::Endpoint> servers = dns.resolvers;
  for (const probe::Zone& zone : dns.zones)
    servers.insert(servers.end(), zone.servers.begin(), zone.servers.end());
  std::vector<std::string> closed;
  for (const ssh::Network& special : special_networks()) {
    const auto is_inside = [&special](const probe::Endpoint& server) {
      return has_address(special, server.address);
    };
    if (std::ranges::none_of(servers, is_inside)) closed.push_back(special.text());
  }
  return closed;
}

bool is_resolvable(const probe::DnsSettings& dns, std::string_view name) {
  return !dns.resolvers.empty() || probe::is_within(name, "localhost") ||
         std::ranges::any_of(dns.zones, [name](const probe::Zone& zone) {
           return probe::is_within(name, zone.name);
         });
}

}  // namespace quorate::validation
