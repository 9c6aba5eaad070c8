#include "client/home/roster_updates.h"

#include <algorithm>
#include <limits>

#include "crypto/base/hex.h"

namespace quorate::home {
namespace {

using ceremony::EpochRecord;
using ed25519::Point;

void add_members(const EpochRecord& record, std::set<Point>& to) {
  for (const ceremony::Member& member : record.members.members) to.insert(member.identity);
}

// The nodes that describe a root of which this holds.
template <typename Holds>
std::set<Point> describing(std::span<const NodeRosterView> reports, const Holds& holds) {
  std::set<Point> out;
  for (const NodeRosterView& report : reports) {
    if (std::ranges::any_of(report.roots, holds)) out.insert(report.node);
  }
  return out;
}

bool is_threshold_of(const EpochRecord& record, const std::set<Point>& nodes) {
  const auto is_there = [&](const ceremony::Member& member) {
    return nodes.contains(member.identity);
  };
  return std::ranges::count_if(record.members.members, is_there) >= record.members.threshold;
}

void take_cards(const home::Roster& written, const RosterEvidence& evidence,
                home::Learned& learned) {
  std::set<Point> members;
  for (const EpochRecord& record : evidence.proven) add_members(record, members);
  std::vector<const wire::NodeCard*> strangers;
  for (const Point& member : members) {
    const auto* const newest = newest_card(member, written.quorum, evidence.heard, evidence.now_s);
    if (newest == nullptr) continue;
    const wire::NodeCard& card = newest->card;
    const home::RosterNode* const known = written.find(member);
    home::Learned::Entry* const entry = learned.find(member);
    if (entry != nullptr) {
      if (card.issued_s <= entry->issued_s) continue;
      if (card.address != entry->node.address) entry->is_in_use = false;
      entry->node.address = card.address;
      entry->issued_s = card.issued_s;
    } else if (known != nullptr) {
      learned.entries.push_back({*known, card.issued_s, false});
      learned.entries.back().node.address = card.address;
    } else {
      strangers.push_back(&card);
    }
  }
  for (const wire::NodeCard* const card : strangers) {
    const home::Roster roster = home::merged(written, learned);
    std::optional<home::RosterNode> node = entry_for(*card, roster, learned);
    if (!node) continue;
    // Nothing says which of two newcomers has the right to a name.
    if (std::ranges::count(strangers, card->name, &wire::NodeCard::name) > 1)
      node->name = home::disambiguated_name(card->name, card->identity, roster);
    learned.entries.push_back({*std::move(node), card->issued_s, true});
  }
}

void count_votes(const home::Roster& before, const RosterEvidence& evidence,
                 home::Learned& learned) {
  std::set<Point> needed;  // members of a root that is not retired
  for (const EpochRecord& record : evidence.proven) {
    const std::set<Point> retiring =
        describing(evidence.heard, [&](const NodeRosterView::Root& root) {
          return root.is_retired && is_same_root(root.record, record);
        });
    if (is_threshold_of(record, retiring)) continue;
    add_members(record, needed);
    const std::set<Point> reporters =
        describing(evidence.heard, [&](const NodeRosterView::Root& root) {
          return !root.is_retired && root.record == record;
        });
    // Coming back gives the vote back, so it takes the same majority as leaving.
    if (!is_threshold_of(record, reporters) || !before.is_majority(reporters)) continue;
    for (const ceremony::Member& member : record.members.members) {
      learned.retired.erase(member.identity);
      const home::Learned::Entry* const entry = learned.find(member.identity);
      if (entry != nullptr && entry->is_new) learned.voters.insert(member.identity);
    }
  }
  // A vote goes only when all members have one. Else the voters could dwindle to fewer than a
  // threshold, who would then be a majority.
  const auto has_vote = [&](const Point& member) {
    const home::RosterNode* const node = before.find(member);
    return (node != nullptr && !node->is_learned) || learned.voters.contains(member);
  };
  if (!std::ranges::all_of(needed, has_vote)) return;
  for (const home::RosterNode& node : before.nodes) {
    if (needed.contains(node.identity) || !learned.members.contains(node.identity)) continue;
    // It may be a member of a root that this home has never used.
    const std::set<Point> relying =
        describing(evidence.heard, [&](const NodeRosterView::Root& root) {
          return !root.is_retired && root.record.members.find(node.identity) != nullptr;
        });
    std::set<Point> others;
    for (const NodeRosterView& report : evidence.heard) {
      if (!report.roots.empty() && !relying.contains(report.node)) others.insert(report.node);
    }
    // A quorum whose roots are all retired keeps its nodes.
    if (!needed.empty() && before.is_majority(others)) learned.retired.insert(node.identity);
  }
}

}  // namespace

home::Learned follow_roster(const home::Roster& written, home::Learned learned,
                            const RosterEvidence& evidence) {
  learned.quorum = written.quorum;
  const home::Roster before = home::merged(written, learned);
  take_cards(written, evidence, learned);
  std::set<Point> members;
  for (const EpochRecord& record : evidence.proven) add_members(record, members);
  for (const EpochRecord& record : evidence.earlier) add_members(record, members);
  for (const Point& member : members) {
    if (written.find(member) != nullptr || learned.find(member) != nullptr)
      learned.members.insert(member);
  }
  count_votes(before, evidence, learned);
  return learned;
}

const wire::SignedNodeCard* newest_card(const Point& identity, std::string_view quorum,
                                        std::span<const NodeRosterView> reports,
                                        std::uint64_t now_s) {
  const wire::SignedNodeCard* newest = nullptr;
  for (const NodeRosterView& report : reports) {
    for (const wire::SignedNodeCard& passed : report.cards) {
      const wire::NodeCard& card = passed.card;
      if (card.identity != identity || card.quorum != quorum) continue;
      if (card.issued_s > now_s + max_ahead_s) continue;
      if (newest == nullptr || card.issued_s > newest->card.issued_s) newest = &passed;
    }
  }
  return newest;
}

home::RosterNode node_of(const wire::NodeCard& card) {
  return {card.name, card.operator_name, card.address, card.identity, card.cosigner};
}

// A cosigner's key is only claimed. Were one that a learned node has a reason to refuse, a hostile
// member could keep an honest one out by claiming its key first.
std::optional<home::RosterNode> entry_for(const wire::NodeCard& card, const home::Roster& roster,
                                          const home::Learned& learned) {
  const auto has_its_key = [&](const home::RosterNode& other) {
    return !other.is_learned &&
           (other.identity == card.cosigner || other.cosigner == card.cosigner);
  };
  if (roster.nodes.size() >= home::roster_nodes_limit ||
      std::ranges::any_of(roster.nodes, has_its_key)) {
    return std::nullopt;
  }
  const home::Learned::Entry* const entry = learned.find(card.identity);
  const auto is_its = [&](const auto& candidate) { return candidate.second == card.identity; };
  if ((entry != nullptr && !entry->is_new) || std::ranges::any_of(learned.removed, is_its))
    return std::nullopt;
  home::RosterNode node = node_of(card);
  const auto removed = learned.removed.find(node.name);
  const bool was_anothers = removed != learned.removed.end() && removed->second != node.identity;
  if (was_anothers || roster.find(node.name) != nullptr)
    node.name = home::disambiguated_name(node.name, node.identity, roster);
  return node;
}

std::vector<encoding::Signed> cards_lacking(const NodeRosterView& to, std::string_view quorum,
                                            std::span<const NodeRosterView> reports,
                                            std::uint64_t now_s) {
  std::set<Point> members;
  for (const NodeRosterView::Root& root : to.roots) add_members(root.record, members);
  members.erase(to.node);
  std::vector<encoding::Signed> out;
  for (const Point& member : members) {
    const auto* const newest = newest_card(member, quorum, reports, now_s);
    const auto* const stored_card = newest_card(member, quorum, {&to, 1}, now_s);
    if (newest == nullptr ||
        (stored_card != nullptr && stored_card->card.issued_s >= newest->card.issued_s))
      continue;
    if (out.size() < home::roster_nodes_limit) out.push_back(newest->signed_card);
  }
  return out;
}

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
  for (const ed25519::Point& identity : identities)
    out += "  \"" + to_hex(identity.bytes()) + "\",\n";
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
      entries, [&](const Entry& entry) { return entry.node.identity == identity; });
  return found == entries.end() ? nullptr : &*found;
}

Learned::Entry* Learned::find(const ed25519::Point& identity) {
  const auto found = std::ranges::find_if(
      entries, [&](const Entry& entry) { return entry.node.identity == identity; });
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
    if (out.find(entry.node.identity) != nullptr)
      return section.wrong("this node is already listed");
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
  // Somebody may have put the roster of a quorum that was made anew, under the same name, in its
  // place.
  const bool is_of_these = std::ranges::any_of(written.nodes, [&](const RosterNode& node) {
    return learned->members.contains(node.identity) || learned->find(node.identity) != nullptr;
  });
  if (!is_of_these) return {written.quorum, {}, {}, {}, {}, std::move(learned->removed)};
  return *std::move(learned);
}

Status save_learned(const Home& home, const Learned& learned) {
  return write_file(home.learned(), format(learned), 0644, Existing::replace);
}

std::string disambiguated_name(std::string_view name, const ed25519::Point& identity,
                               const Roster& roster) {
  constexpr std::size_t max_name_length = 63;
  const std::string key = to_hex(identity.bytes());
  for (std::size_t digits = 8;; digits += 8) {
    std::string out =
        std::string(name.substr(0, max_name_length - 1 - digits)) + "-" + key.substr(0, digits);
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
    if (out.find(node.name) != nullptr)
      node.name = disambiguated_name(node.name, node.identity, out);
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

namespace {

// Another of `nodes` that has its address or key; null if there is none.
const home::RosterNode* rival_of(const home::RosterNode& node,
                                 const std::vector<home::RosterNode>& nodes) {
  const auto found = std::ranges::find_if(nodes, [&](const home::RosterNode& other) {
    return other.identity != node.identity &&
           (other.address == node.address || other.cosigner == node.cosigner ||
            other.identity == node.cosigner || other.cosigner == node.identity);
  });
  return found == nodes.end() ? nullptr : &*found;
}

}  // namespace

Result<std::string> hand_out(const home::Roster& written, const home::Learned& learned,
                             Retired retired) {
  std::vector<home::RosterNode> nodes = home::merged(written, learned).nodes;
  std::string left_out;
  if (retired == Retired::left_out && !std::ranges::all_of(nodes, &home::RosterNode::is_retired)) {
    for (const home::RosterNode& node : nodes) {
      if (node.is_retired) left_out += "# " + node.name + " is left out: it is retired.\n";
    }
    std::erase_if(nodes, [](const home::RosterNode& node) { return node.is_retired; });
  }
  const auto leave_out = [&](const auto& holds, const std::string& reason) {
    std::vector<home::RosterNode> remaining;
    for (const home::RosterNode& node : nodes) {
      if (holds(node)) {
        left_out += "# " + node.name + " is left out: " + reason + ".\n";
      } else {
        remaining.push_back(node);
      }
    }
    nodes = std::move(remaining);
  };
  leave_out(
      [&](const home::RosterNode& node) {
        return node.is_learned && !learned.voters.contains(node.identity);
      },
      "no majority of the roster has vouched for it");
  // What a retired node's card claims must keep nobody else out.
  leave_out(
      [&](const home::RosterNode& node) {
        return node.is_learned && node.is_retired && rival_of(node, nodes) != nullptr;
      },
      "another node has its address or key");
  std::vector<home::RosterNode> voters = nodes;
  std::erase_if(voters, [](const home::RosterNode& node) { return node.is_retired; });
  for (const home::RosterNode& node : voters) {
    if (const home::RosterNode* const rival = rival_of(node, voters))
      return fail(Code::configuration, node.name + " and " + rival->name +
                                           " have the same address or key, so a roster can't hold "
                                           "both; ask their operators which is right");
  }
  leave_out(
      [&](const home::RosterNode& node) {
        return node.is_learned && rival_of(node, nodes) != nullptr;
      },
      "a retired node has its address or key");
  const auto has_other = [&](const home::RosterNode& node, const auto& holds) {
    return std::ranges::any_of(nodes, [&](const home::RosterNode& other) {
      return other.identity != node.identity && holds(other);
    });
  };
  std::string out = home::format(home::Roster{written.quorum, {}});
  for (const home::RosterNode& node : nodes) {
    home::RosterNode displayed = node;
    std::string remark = node.is_learned ? "# Learned from its card.\n" : "";
    if (node.moved_to) {
      const auto is_there_too = [&](const home::RosterNode& other) {
        return other.address == node.moved_to || other.moved_to == node.moved_to;
      };
      const bool has_moved =
          learned.find(node.identity)->is_in_use && !has_other(node, is_there_too);
      if (has_moved) displayed.address = *node.moved_to;
      remark = has_moved ? "# It has moved from " + node.address.text() + ".\n"
                         : "# Its card names the address " + node.moved_to->text() + ".\n";
    }
    if (node.is_retired) remark += "# It is retired.\n";
    out += home::format(displayed) + remark;
  }
  return left_out.empty() ? out : out + "\n" + left_out;
}

}  // namespace quorate::home
