#include "client/home/learned.h"

#include <algorithm>
#include <limits>

#include "crypto/base/hex.h"

namespace quorate::home {
namespace {

constexpr std::int64_t last_issued_s = std::numeric_limits<std::int64_t>::max();

Result<std::set<ed25519::Point>> read_identities(settings::Section& section, std::string_view key) {
  QUORATE_TRY(const std::vector<std::string> texts, section.texts(key));
  std::set<ed25519::Point> out;
  for (const std::string& text : texts) {
    const Result<Bytes> bytes = from_hex(text);
    const Result<ed25519::Point> point =
        bytes ? ed25519::Point::parse(*bytes) : Unexpected(bytes.error());
    if (!point) return section.expected(key, "Ed25519 public keys");
    out.insert(*point);
  }
  return out;
}

std::string format_identities(const std::string& key, const std::set<ed25519::Point>& identities) {
  std::string out = key + " = [\n";
  for (const ed25519::Point& one : identities) out += "  \"" + to_hex(one.bytes()) + "\",\n";
  return out + "]\n";
}

Result<Learned::Entry> read_learned_entry(settings::Section& section) {
  QUORATE_TRY(RosterNode node, read_roster_node(section));
  QUORATE_TRY(const std::int64_t issued_s, section.integer("issued", 0, last_issued_s));
  QUORATE_TRY(const std::optional<bool> is_new, section.truth_if_present("new"));
  QUORATE_TRY(const std::optional<bool> is_in_use, section.truth_if_present("in_use"));
  QUORATE_CHECK(section.finish());
  return Learned::Entry{std::move(node), static_cast<std::uint64_t>(issued_s),
                        is_new.value_or(false), is_in_use.value_or(false)};
}

}  // namespace

const Learned::Entry* Learned::find(const ed25519::Point& identity) const {
  const auto found = std::ranges::find_if(
      entries, [&](const Entry& one) { return one.node.identity == identity; });
  return found == entries.end() ? nullptr : &*found;
}

Learned::Entry* Learned::find(const ed25519::Point& identity) {
  const auto found = std::ranges::find_if(
      entries, [&](const Entry& one) { return one.node.identity == identity; });
  return found == entries.end() ? nullptr : &*found;
}

Result<Learned> parse_learned(std::string_view text) {
  QUORATE_TRY(settings::Section top, settings::Section::parse(text, "roster.learned"));
  QUORATE_CHECK(top.integer("version", 1, 1));
  Learned out;
  QUORATE_TRY(out.quorum, top.text("quorum"));
  QUORATE_TRY(out.members, read_identities(top, "members"));
  QUORATE_TRY(out.voters, read_identities(top, "voters"));
  QUORATE_TRY(out.retired, read_identities(top, "retired"));
  QUORATE_TRY(std::vector<settings::Section> nodes, top.sections("node", 2 * roster_nodes_limit));
  for (settings::Section& section : nodes) {
    QUORATE_TRY(Learned::Entry entry, read_learned_entry(section));
    if (out.find(entry.node.identity) != nullptr) return section.wrong("this node stands above");
    out.entries.push_back(std::move(entry));
  }
  QUORATE_TRY(std::vector<settings::Section> removed, top.sections("removed"));
  for (settings::Section& section : removed) {
    QUORATE_TRY(std::string name, section.text("name"));
    QUORATE_TRY(const ed25519::Point identity, read_roster_key(section, "identity"));
    QUORATE_CHECK(section.finish());
    out.removed.emplace(std::move(name), identity);
  }
  QUORATE_CHECK(top.finish());
  return out;
}

std::string format(const Learned& learned) {
  std::string out =
      "# quorate writes this file from the nodes' cards. `quorate roster show` shows the result.\n"
      "version = 1\nquorum = " +
      settings::in_quotes(learned.quorum) + "\n";
  out += format_identities("members", learned.members);
  out += format_identities("voters", learned.voters);
  out += format_identities("retired", learned.retired);
  for (const Learned::Entry& entry : learned.entries) {
    out += format(entry.node) + "issued = " + std::to_string(entry.issued_s) + "\n";
    if (entry.is_new) out += "new = true\n";
    if (entry.is_in_use) out += "in_use = true\n";
  }
  for (const auto& [name, identity] : learned.removed) {
    out += "\n[[removed]]\nname = " + settings::in_quotes(name) + "\nidentity = \"" +
           to_hex(identity.bytes()) + "\"\n";
  }
  return out;
}

Learned load_learned(const Home& home, const Roster& written) {
  if (!is_there(home.learned())) return {written.quorum};
  Result<Learned> learned = parse_learned(read_file(home.learned(), roster_limit).value_or(""));
  if (!learned || learned->quorum != written.quorum) return {written.quorum};
  // Somebody may have put the roster of a quorum that was made anew, under the same name, in its place.
  const bool is_of_these = std::ranges::any_of(written.nodes, [&](const RosterNode& node) {
    return learned->members.contains(node.identity) || learned->find(node.identity) != nullptr;
  });
  if (!is_of_these) return {written.quorum, {}, {}, {}, {}, std::move(learned->removed)};
  return *std::move(learned);
}

Status save_learned(const Home& home, const Learned& learned) {
  return write_file(home.learned(), format(learned), 0644, Existing::replace);
}

std::string told_apart(std::string_view name, const ed25519::Point& identity,
                       const Roster& roster) {
  constexpr std::size_t longest_name = 63;
  const std::string key = to_hex(identity.bytes());
  for (std::size_t digits = 8;; digits += 8) {
    std::string out =
        std::string(name.substr(0, longest_name - 1 - digits)) + "-" + key.substr(0, digits);
    if (roster.find(out) == nullptr) return out;
    // Others have taken every such name on purpose. There are more numbers than nodes.
    for (std::size_t number = 1; digits == 32; ++number) {
      out = key.substr(0, digits) + "-" + std::to_string(number);
      if (roster.find(out) == nullptr) return out;
    }
  }
}

Roster merged(Roster written, const Learned& learned) {
  Roster out = std::move(written);
  for (RosterNode& node : out.nodes) {
    const Learned::Entry* const entry = learned.find(node.identity);
    if (entry != nullptr && entry->node.address != node.address)
      node.moved_to = entry->node.address;
  }
  for (const Learned::Entry& entry : learned.entries) {
    if (!entry.is_new || out.find(entry.node.identity) != nullptr) continue;
    RosterNode node = entry.node;
    if (out.find(node.name) != nullptr) node.name = told_apart(node.name, node.identity, out);
    node.is_learned = true;
    node.has_vote = learned.voters.contains(node.identity);
    out.nodes.push_back(std::move(node));
  }
  for (RosterNode& node : out.nodes) {
    node.is_retired = learned.retired.contains(node.identity);
    if (node.is_retired) node.has_vote = false;
  }
  return out;
}

Result<Roster> load_roster(const Home& home) {
  QUORATE_TRY(const Roster written, load_roster(home.roster()));
  return merged(written, load_learned(home, written));
}

}  // namespace quorate::home
