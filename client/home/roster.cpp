#include "client/home/roster.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/settings.h"
#include "proto/encoding/reader.h"

namespace quorate::home {

using settings::Section;

namespace {

constexpr std::size_t longest_text = 255;

constexpr std::string_view name_rule = "a name: 1 to 63 of a-z, 0-9 and -, beginning with no -";

Result<std::string> read_name(Section& section, std::string_view key) {
  QUORATE_TRY(std::string value, section.text(key));
  if (!layout::is_name(value)) return section.expected(key, name_rule);
  return value;
}

Result<std::string> read_printable(Section& section, std::string_view key) {
  QUORATE_TRY(std::string value, section.text(key));
  if (value.empty() || value.size() > longest_text || !is_printable(value)) {
    return section.expected(key, "1 to 255 characters of printable ASCII");
  }
  return value;
}

// Two nodes with one name, address or key are one node twice, and would count as two.
Status check_unique(const Section& section, const Roster& roster, const RosterNode& node) {
  const auto is_taken = [&](auto&& same) { return std::ranges::any_of(roster.nodes, same); };
  if (is_taken([&](const RosterNode& other) { return other.name == node.name; })) {
    return section.expected("name",
                            "a name that no other node has; " + node.name + " stands above");
  }
  if (is_taken([&](const RosterNode& other) { return other.address == node.address; })) {
    return section.expected("address", "an address that no other node has");
  }
  const auto uses = [&](const ed25519::Point& key) {
    return is_taken(
        [&](const RosterNode& other) { return other.identity == key || other.cosigner == key; });
  };
  if (uses(node.identity)) return section.expected("identity", "a key that no other node has");
  if (uses(node.cosigner)) return section.expected("cosigner", "a key that no other node has");
  if (node.identity == node.cosigner) {
    return section.expected("cosigner", "another key than the node's identity");
  }
  return Done{};
}

}  // namespace

Result<ed25519::Point> read_roster_key(Section& section, std::string_view key) {
  QUORATE_TRY(const std::string value, section.text(key));
  const Result<Bytes> bytes = from_hex(value);
  const Result<ed25519::Point> point =
      bytes ? ed25519::Point::parse(*bytes) : Unexpected(bytes.error());
  if (!point) return section.expected(key, "an Ed25519 public key: 64 hex digits, lower case");
  return *point;
}

Result<RosterNode> read_roster_node(Section& section) {
  QUORATE_TRY(std::string name, read_name(section, "name"));
  QUORATE_TRY(std::string operator_name, read_printable(section, "operator"));
  QUORATE_TRY(const std::string text, section.text("address"));
  Result<Address> address = parse_address(text);
  if (!address) return section.expected("address", "HOST:PORT, as in \"127.0.0.1:7201\"");
  QUORATE_TRY(const ed25519::Point identity, read_roster_key(section, "identity"));
  QUORATE_TRY(const ed25519::Point cosigner, read_roster_key(section, "cosigner"));
  return RosterNode{std::move(name), std::move(operator_name), std::move(*address), identity,
                    cosigner};
}

Result<Roster> parse_roster(std::string_view text, std::string_view file) {
  QUORATE_TRY(Section top, Section::parse(text, std::string(file)));
  QUORATE_TRY(const std::int64_t version, top.integer("version", 1, 1));
  (void)version;  // there is one
  Roster roster;
  QUORATE_TRY(roster.quorum, read_name(top, "quorum"));
  QUORATE_TRY(std::vector<Section> nodes, top.sections("node"));
  if (nodes.empty() || nodes.size() > roster_nodes_limit) {
    return top.expected("node",
                        "1 to " + std::to_string(roster_nodes_limit) + " sections [[node]]");
  }
  for (Section& section : nodes) {
    QUORATE_TRY(RosterNode node, read_roster_node(section));
    QUORATE_CHECK(section.finish());
    QUORATE_CHECK(check_unique(section, roster, node));
    roster.nodes.push_back(std::move(node));
  }
  QUORATE_CHECK(top.finish());
  return roster;
}

Result<Roster> load_roster(const Path& path) {
  const Result<std::string> text = read_file(path, roster_limit);
  if (!text) {
    return fail(Code::configuration,
                text.error().message + "; it lists the nodes, and comes from whoever runs them");
  }
  return parse_roster(*text, path.string());
}

}  // namespace quorate::home
