// `[validation]` of node.toml: whom a node asks for names, and where it may connect.
// docs/reference/settings/node.md describes the keys.
//
// The parsers fail with `configuration`, and say what to write instead. The caller adds file and
// line, and keeps the limits on lists that proto/acme/probe.h has.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/acme/probe.h"
#include "proto/ssh/network.h"

namespace quorate::validation {

struct Settings {
  prober::DnsSettings dns{};          // `resolvers`, `zones`, the text of `anchors`, `unsigned`
  std::vector<ssh::Network> reach{};  // nowhere, if empty
  std::string prober{};               // the path of its socket
  std::uint16_t http_port = 80;
  std::uint16_t tls_port = 443;
  std::vector<std::uint16_t> redirect_ports{};  // beside 80 and 443
};

// Of `resolvers` and `zones`: ADDRESS, or ADDRESS@PORT.
Result<prober::Endpoint> parse_server(std::string_view text);
// Of `reach`: ADDRESS/LENGTH, or one address.
Result<ssh::Network> parse_network(std::string_view text);
// A key of `zones`, or one of `unsigned`. Any case, with or without a dot at its end.
Result<std::string> parse_zone(std::string_view text);
// The text of the file `anchors`, in the form that DnsSettings wants. It has at least one DS or
// DNSKEY record, as zone files write them, and nothing else but comments.
Result<std::string> parse_anchors(std::string_view text);

// Whether every query with these settings is one that a prober reads. What the parsers return
// passes, in lists within their limits. A validation needs settings that pass.
Status check(const Settings& settings);

// `/run/quorate-prober/NODE.sock`
std::string default_prober(std::string_view node);

// Where a validation may send packets. Some networks are special: this machine, its link, and the
// addresses at which clouds keep a machine's secrets. A wide entry of `reach` does not open them.

// Whether an entry holds the address. For a special address, that entry must lie wholly inside a
// special network.
bool is_in_reach(const std::vector<ssh::Network>& reach, ByteView address);

// Those that are tried, in their order: within reach, each once, IPv6 first and then the families
// in turn, and four at most.
std::vector<Bytes> addresses_to_try(const std::vector<ssh::Network>& reach,
                                    const std::vector<Bytes>& addresses);

// The special networks that hold no configured server.
std::vector<std::string> closed_networks(const prober::DnsSettings& dns);

// Whether a resolver, a zone or the built-in `localhost` answers for the name.
bool is_resolvable(const prober::DnsSettings& dns, std::string_view name);

}  // namespace quorate::validation
