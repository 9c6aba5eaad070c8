// Where a look may send packets. Some networks are special: this machine, its link, and the
// addresses at which clouds keep a machine's secrets. A wide entry of `reach` does not open them.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "crypto/base/bytes.h"
#include "proto/acme/probe.h"
#include "proto/ssh/network.h"

namespace quorate::validation {

// Whether an entry holds the address. For a special address, that entry must lie wholly inside a
// special network.
bool is_in_reach(const std::vector<ssh::Network>& reach, ByteView address);

// Those that are tried, in their order: within reach, each once, IPv6 first and then the families in
// turn, and four at most.
std::vector<Bytes> addresses_to_try(const std::vector<ssh::Network>& reach,
                                    const std::vector<Bytes>& addresses);

// The special networks that hold no configured server.
std::vector<std::string> closed_networks(const probe::DnsSettings& dns);

// Whether a resolver, a zone or the built-in `localhost` answers for the name.
bool is_resolvable(const probe::DnsSettings& dns, std::string_view name);

}  // namespace quorate::validation
