// A roster as text, and what is asked of one.

#include <algorithm>

#include "client/home/roster.h"
#include "crypto/base/hex.h"
#include "platform/text/settings.h"
#include "platform/text/split.h"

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
