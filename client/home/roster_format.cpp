// A roster as text, and what is asked of one.

#include <algorithm>

#include "client/home/roster.h"
#include "crypto/base/hex.h"
#include "platform/settings/settings.h"

namespace quorate::home {

using settings::in_quotes;

const RosterNode* Roster::find(std::string_view name) const {
  const auto found = std::find_if(nodes.begin(), nodes.end(),
                                  [&](const RosterNode& node) { return node.name == name; });
  return found == nodes.end() ? nullptr : &*found;
}

const RosterNode* Roster::find(const ed25519::Point& identity) const {
  const auto found = std::ranges::find_if(
      nodes, [&](const RosterNode& node) { return node.identity == identity; });
  return found == nodes.end() ? nullptr : &*found;
}

std::string format(const Roster& roster) {
  std::string out = "version = 1\nquorum = " + in_quotes(roster.quorum) + "\n";
  for (const RosterNode& node : roster.nodes) {
    out += "\n[[node]]\nname = " + in_quotes(node.name);
    out += "\noperator = " + in_quotes(node.operator_name);
    out += "\naddress = " + in_quotes(node.address.text());
    out += "\nidentity = " + in_quotes(to_hex(node.identity.bytes()));
    out += "\ncosigner = " + in_quotes(to_hex(node.cosigner.bytes())) + "\n";
  }
  return out;
}

}  // namespace quorate::home
