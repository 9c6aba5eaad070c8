#include "client/home/roster.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "platform/text/strings.h"
#include "proto/encoding/layout.h"

namespace quorate::home {

using settings::in_quotes;
using settings::Section;

namespace {

constexpr std::size_t max_text_length = 255;

constexpr std::string_view name_rule = "a name: 1 to 63 of a-z, 0-9 and -, not beginning with -";

Result<std::string> read_name(Section& section, std::string_view key) {
  return section.text(key, encoding::is_name, name_rule);
}

Result<std::string> read_printable(Section& section, std::string_view key) {
  QUORATE_TRY(std::string value, section.text(key));
  if (value.empty() || value.size() > max_text_length || !is_printable(value)) {
    return section.expected(key, "1 to 255 characters of printable ASCII");
  }
  return value;
}

// Two nodes with one name, address or key are one node twice, and would count as two.
Status check_unique(const Section& section, const Roster& roster, const RosterNode& node) {
  const auto is_taken = [&](auto&& same) { return std::ranges::any_of(roster.nodes, same); };
  if (is_taken([&](const RosterNode& other) { return other.name == node.name; })) {
    return section.expected("name",
                            "a name that no other node has; " + node.name + " is already listed");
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
    return section.expected("cosigner", "a key other than the node's identity");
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
  QUORATE_CHECK(top.integer("version", 1, 1));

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

std::size_t Roster::written() const {
  return static_cast<std::size_t>(std::ranges::count(nodes, false, &RosterNode::is_learned));
}

bool Roster::is_majority(const std::set<ed25519::Point>& these) const {
  const auto is_most_of = [&](const auto& counts) {
    const auto is_for = [&](const RosterNode& node) {
      return counts(node) && these.contains(node.identity);
    };
    return std::ranges::count_if(nodes, is_for) > std::ranges::count_if(nodes, counts) / 2;
  };
  return is_most_of([](const RosterNode& node) { return !node.is_learned; }) ||
         is_most_of([](const RosterNode& node) { return node.has_vote; });
}

std::string format(const RosterNode& node) {
  std::string out = "\n[[node]]\nname = " + in_quotes(node.name);
  out += "\noperator = " + in_quotes(node.operator_name);
  out += "\naddress = " + in_quotes(node.address.text());
  out += "\nidentity = " + in_quotes(to_hex(node.identity.bytes()));
  return out + "\ncosigner = " + in_quotes(to_hex(node.cosigner.bytes())) + "\n";
}

std::string format(const Roster& roster) {
  std::string out = "version = 1\nquorum = " + in_quotes(roster.quorum) + "\n";
  for (const RosterNode& node : roster.nodes) out += format(node);
  return out;
}

Result<std::string> with_nodes(std::string_view text, const Roster& wanted, std::string_view file) {
  QUORATE_TRY(const Roster before, parse_roster(text, file));
  QUORATE_TRY(settings::Section top, settings::Section::parse(text, std::string(file)));
  QUORATE_TRY(const std::vector<settings::Section> sections, top.sections("node"));
  std::vector<std::string> lines;
  for (const std::string_view line : split(text, '\n')) lines.push_back(std::string(line) + "\n");
  if (text.ends_with('\n')) lines.pop_back();
  const auto set_line = [&](std::size_t number, std::string line) {
    if (number >= 1 && number <= lines.size()) lines[number - 1] = std::move(line);
  };

  std::string added;
  for (const RosterNode& node : wanted.nodes) {
    if (before.find(node.identity) == nullptr) added += format(node);
  }
  for (std::size_t i = 0; i < sections.size(); ++i) {
    const RosterNode* const stays = wanted.find(before.nodes[i].identity);
    if (stays == nullptr) set_line(sections[i].line(), "");
    const std::string old_section = format(before.nodes[i]);
    const std::string new_section = stays == nullptr ? "" : format(*stays);
    const std::vector<std::string_view> was = split(old_section, '\n');
    const std::vector<std::string_view> becomes = split(new_section, '\n');
    for (std::size_t row = 2; row + 1 < was.size(); ++row) {
      if (stays != nullptr && becomes[row] == was[row]) continue;
      set_line(sections[i].line_of(was[row].substr(0, was[row].find(' '))),
               stays == nullptr ? "" : std::string(becomes[row]) + "\n");
    }
  }
  std::string out;
  for (const std::string& line : lines) out += line;
  out += added;

  const Result<Roster> after = parse_roster(out, file);
  if (!after || !std::ranges::is_permutation(after->nodes, wanted.nodes)) {
    return fail(Code::configuration, "can't change " + std::string(file) +
                                         ": it needs a [[node]] section for each node, with one "
                                         "key on each line");
  }
  return out;
}

}  // namespace quorate::home
