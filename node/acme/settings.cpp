#include "node/acme/settings.h"

#include <algorithm>

#include "crypto/base/printable.h"
#include "platform/text/strings.h"

namespace quorate::validation {
namespace {

using Words = std::vector<std::string_view>;

bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

// `OWNER [TTL] [IN] DS|DNSKEY FIELDS…`, with single blanks.
Result<std::string> anchor_line(const Words& words) {
  const std::string line = joined(words, " ");
  const auto invalid = [&line](const std::string& reason) {
    return fail(Code::configuration, "`" + printable(line.substr(0, 60)) + "`: " + reason);
  };
  std::size_t type = 1;
  while (type < std::min<std::size_t>(words.size(), 3) &&
         (whole_number<std::uint32_t>(words[type]) || in_lower_case(words[type]) == "in"))
    ++type;
  const std::string kind = type < words.size() ? in_lower_case(words[type]) : "";
  if (!is_one_of(kind, {"ds", "dnskey"}) || words.size() < type + 5 || !is_printable(line) ||
      (words[0] != "." && !parse_zone(words[0])) || !whole_number<std::uint16_t>(words[type + 1]))
    return invalid("expected a DS or DNSKEY record, as a zone file has it");

  // libunbound drops an anchor that it can't use, and would then take the zone for unsigned.
  const bool is_ds = kind == "ds";
  if (!is_one_of(words[type + (is_ds ? 2 : 3)], {"8", "10", "13", "14", "15"}))
    return invalid("expected the algorithm 8, 10, 13, 14 or 15");
  if (!is_one_of(words[type + (is_ds ? 3 : 2)], {is_ds ? "2" : "3", is_ds ? "4" : "3"}))
    return invalid(is_ds ? "expected the digest type 2 or 4" : "expected the protocol 3");

  const std::string data = joined(std::span(words).subspan(type + 4), "");
  const bool is_whole =
      is_ds ? data.size() == (words[type + 3] == "2" ? 64U : 96U) &&
                  std::ranges::all_of(data, [](char c) { return hex_value(c) >= 0; })
            : data.size() % 4 == 0 && is_made_of(data, Letters::any_case, "+/=");
  if (!is_whole)
    return invalid(
        is_ds ? "the DS record's digest must be 64 hex digits for digest type 2, or 96 for type 4"
              : "the DNSKEY record's key is not valid base64");
  return line;
}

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

Result<prober::Endpoint> parse_server(std::string_view text) {
  const std::size_t at = text.find('@');
  const std::string_view address = text.substr(0, at);
  const Result<ssh::Network> network = ssh::Network::read(address);
  const std::uint16_t port = at == std::string_view::npos
                                 ? std::uint16_t{53}
                                 : whole_number<std::uint16_t>(text.substr(at + 1)).value_or(0);
  if (!network || !is_made_of(address, Letters::any_case, ".:") || port == 0) {
    return fail(Code::configuration,
                "`" + printable(text) +
                    "` is not a DNS server address: write its IP address, as 10.0.0.53 or "
                    "2001:db8::53, and another port as 10.0.0.53@5353");
  }
  Bytes bytes = network->masked();
  bytes.resize(bytes.size() / 2);
  return prober::Endpoint{std::move(bytes), port};
}

Result<ssh::Network> parse_network(std::string_view text) {
  Result<ssh::Network> network = ssh::Network::read(printable(text));
  if (!network) return fail(Code::configuration, network.error().message);
  return network;
}

Result<std::string> parse_zone(std::string_view text) {
  std::string name = in_lower_case(text);
  if (name.ends_with('.')) name.pop_back();
  if (prober::is_dns_name(name)) return name;
  return fail(Code::configuration,
              "`" + printable(text) + "` is not a zone: write its name, as corp.example");
}

Result<std::string> parse_anchors(std::string_view text) {
  constexpr std::string_view separators = " \t\r()";
  std::string anchors;
  Words words;
  bool is_continued = false;  // within parentheses
  while (!text.empty()) {
    std::string_view line = take_until(text, '\n');
    line = line.substr(0, line.find(';'));
    if (const std::size_t last = line.find_last_of("()"); last != std::string_view::npos)
      is_continued = line[last] == '(';
    while (!line.empty()) {
      const std::string_view word = line.substr(0, line.find_first_of(separators));
      if (!word.empty()) words.push_back(word);
      line.remove_prefix(std::max<std::size_t>(word.size(), 1));
    }
    if (is_continued || words.empty()) continue;
    QUORATE_TRY(const std::string record, anchor_line(words));
    anchors.append(record).append("\n");
    words.clear();
    if (anchors.size() > prober::anchors_limit)
      return fail(Code::configuration,
                  "the DNSSEC trust anchors are larger than the limit of 16 KiB");
  }
  if (is_continued)
    return fail(Code::configuration, "a `(` in the DNSSEC trust anchors is never closed");
  if (anchors.empty())
    return fail(Code::configuration,
                "there is no DS or DNSKEY record to use as a DNSSEC trust anchor");
  return anchors;
}

Status check(const Settings& settings) {
  const prober::DnsSettings& dns = settings.dns;
  const auto has_too_many = [](const prober::Zone& zone) {
    return zone.servers.size() > prober::servers_limit;
  };
  if (dns.resolvers.size() > prober::servers_limit || dns.zones.size() > prober::zones_limit ||
      dns.unsigned_zones.size() > prober::unsigned_limit ||
      std::ranges::any_of(dns.zones, has_too_many)) {
    return fail(Code::configuration,
                "too many DNS servers or zones for ACME validation: the limit is 8 resolvers, 64 "
                "zones of 8 servers each, and 32 unsigned zones");
  }
  if (settings.http_port == 0 || settings.tls_port == 0)
    return fail(Code::configuration,
                "the HTTP and TLS ports for ACME validation must be 1 to 65535");
  const prober::Query query{"localhost", prober::RecordType::a, dns};
  const auto read = prober::decode_probe(prober::encode(prober::Probe{query, 1}));
  if (!read) return fail(Code::configuration, read.error().message);
  return Done{};
}

std::string default_prober(std::string_view node) {
  return "/run/quorate-prober/" + std::string(node) + ".sock";
}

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
  std::vector<Bytes> in_locked_transaction;
  for (std::size_t i = 0; i < tries_limit; ++i) {
    if (i < six.size()) in_locked_transaction.push_back(six[i]);
    if (i < four.size()) in_locked_transaction.push_back(four[i]);
  }
  in_locked_transaction.resize(std::min(in_locked_transaction.size(), tries_limit));
  return in_locked_transaction;
}

std::vector<std::string> closed_networks(const prober::DnsSettings& dns) {
  std::vector<prober::Endpoint> servers = dns.resolvers;
  for (const prober::Zone& zone : dns.zones)
    servers.insert(servers.end(), zone.servers.begin(), zone.servers.end());
  std::vector<std::string> closed;
  for (const ssh::Network& special : special_networks()) {
    const auto is_inside = [&special](const prober::Endpoint& server) {
      return has_address(special, server.address);
    };
    if (std::ranges::none_of(servers, is_inside)) closed.push_back(special.text());
  }
  return closed;
}

bool is_resolvable(const prober::DnsSettings& dns, std::string_view name) {
  return !dns.resolvers.empty() || prober::is_within(name, "localhost") ||
         std::ranges::any_of(dns.zones, [name](const prober::Zone& zone) {
           return prober::is_within(name, zone.name);
         });
}

}  // namespace quorate::validation
