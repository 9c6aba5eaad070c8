#include "client/home/follow.h"

#include <algorithm>

namespace quorate::roster {
namespace {

using ceremony::EpochRecord;
using ed25519::Point;

void add_members(const EpochRecord& record, std::set<Point>& to) {
  for (const ceremony::Member& member : record.members.members) to.insert(member.identity);
}

// The nodes that describe a root of which this holds.
template <typename Holds>
std::set<Point> describing(std::span<const Heard> heard, const Holds& holds) {
  std::set<Point> out;
  for (const Heard& one : heard) {
    if (std::ranges::any_of(one.roots, holds)) out.insert(one.node);
  }
  return out;
}

bool is_threshold_of(const EpochRecord& record, const std::set<Point>& nodes) {
  const auto is_there = [&](const ceremony::Member& one) { return nodes.contains(one.identity); };
  return std::ranges::count_if(record.members.members, is_there) >= record.members.threshold;
}

void take_cards(const home::Roster& written, const Evidence& evidence, home::Learned& learned) {
  std::set<Point> members;
  for (const EpochRecord& record : evidence.proven) add_members(record, members);
  std::vector<const card::NodeCard*> strangers;
  for (const Point& member : members) {
    const auto* const newest = newest_card(member, written.quorum, evidence.heard, evidence.now_s);
    if (newest == nullptr) continue;
    const card::NodeCard& card = newest->card;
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
  for (const card::NodeCard* const card : strangers) {
    const home::Roster roster = home::merged(written, learned);
    std::optional<home::RosterNode> node = entry_for(*card, roster, learned);
    if (!node) continue;
    // Nothing says which of two newcomers has the right to a name.
    if (std::ranges::count(strangers, card->name, &card::NodeCard::name) > 1)
      node->name = home::told_apart(card->name, card->identity, roster);
    learned.entries.push_back({*std::move(node), card->issued_s, true});
  }
}

void count_votes(const home::Roster& before, const Evidence& evidence, home::Learned& learned) {
  std::set<Point> needed;  // members of a root that is not retired
  for (const EpochRecord& record : evidence.proven) {
    const std::set<Point> retiring = describing(evidence.heard, [&](const Heard::Root& root) {
      return root.is_retired && is_same_root(root.record, record);
    });
    if (is_threshold_of(record, retiring)) continue;
    add_members(record, needed);
    const std::set<Point> witnesses = describing(evidence.heard, [&](const Heard::Root& root) {
      return !root.is_retired && root.record == record;
    });
    // Coming back gives the vote back, so it takes the same majority as leaving.
    if (!is_threshold_of(record, witnesses) || !before.is_majority(witnesses)) continue;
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
    const std::set<Point> relying = describing(evidence.heard, [&](const Heard::Root& root) {
      return !root.is_retired && root.record.members.find(node.identity) != nullptr;
    });
    std::set<Point> others;
    for (const Heard& one : evidence.heard) {
      if (!one.roots.empty() && !relying.contains(one.node)) others.insert(one.node);
    }
    // A quorum whose roots are all retired keeps its nodes.
    if (!needed.empty() && before.is_majority(others)) learned.retired.insert(node.identity);
  }
}

}  // namespace

home::Learned follow(const home::Roster& written, home::Learned learned, const Evidence& evidence) {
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

const card::SignedNodeCard* newest_card(const Point& identity, std::string_view quorum,
                                        std::span<const Heard> heard, std::uint64_t now_s) {
  const card::SignedNodeCard* newest = nullptr;
  for (const Heard& one : heard) {
    for (const card::SignedNodeCard& passed : one.cards) {
      const card::NodeCard& card = passed.card;
      if (card.identity != identity || card.quorum != quorum) continue;
      if (card.issued_s > now_s + most_ahead_s) continue;
      if (newest == nullptr || card.issued_s > newest->card.issued_s) newest = &passed;
    }
  }
  return newest;
}

home::RosterNode node_of(const card::NodeCard& card) {
  return {card.name, card.operator_name, card.address, card.identity, card.cosigner};
}

// A cosigner's key is only claimed. Were one that a learned node has a reason to refuse, a hostile
// member could keep an honest one out by claiming its key first.
std::optional<home::RosterNode> entry_for(const card::NodeCard& card, const home::Roster& roster,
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
  const auto is_its = [&](const auto& one) { return one.second == card.identity; };
  if ((entry != nullptr && !entry->is_new) || std::ranges::any_of(learned.removed, is_its))
    return std::nullopt;
  home::RosterNode node = node_of(card);
  const auto removed = learned.removed.find(node.name);
  const bool was_anothers = removed != learned.removed.end() && removed->second != node.identity;
  if (was_anothers || roster.find(node.name) != nullptr)
    node.name = home::told_apart(node.name, node.identity, roster);
  return node;
}

std::vector<layout::Signed> cards_lacking(const Heard& to, std::string_view quorum,
                                          std::span<const Heard> heard, std::uint64_t now_s) {
  std::set<Point> members;
  for (const Heard::Root& root : to.roots) add_members(root.record, members);
  members.erase(to.node);
  std::vector<layout::Signed> out;
  for (const Point& member : members) {
    const auto* const newest = newest_card(member, quorum, heard, now_s);
    const auto* const held = newest_card(member, quorum, {&to, 1}, now_s);
    if (newest == nullptr || (held != nullptr && held->card.issued_s >= newest->card.issued_s))
      continue;
    if (out.size() < home::roster_nodes_limit) out.push_back(newest->signed_card);
  }
  return out;
}

}  // namespace quorate::roster
