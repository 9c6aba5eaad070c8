#include "client/operations/base/roster_changes.h"

#include <algorithm>

#include "client/home/quorum_link.h"
#include "client/home/roster_updates.h"
#include "client/rpc/node_connections.h"
#include "client/rpc/roster_updater.h"
#include "platform/text/strings.h"
#include "platform/text/utf8.h"
#include "proto/encoding/layout.h"
#include "proto/wire/cards.h"

namespace quorate::operations {
namespace {

using home::RosterNode;
using What = RosterChange::What;

// Where several cards stand in one file, each ends with the last line of its armour.
std::vector<std::string_view> cards_in(std::string_view text) {
  constexpr std::string_view last_line = "-----END ";
  std::vector<std::string_view> out;
  while (text.find(last_line) != text.rfind(last_line)) {
    const std::size_t end = text.find('\n', text.find(last_line));
    if (end == text.npos) break;
    out.push_back(text.substr(0, end + 1));
    text.remove_prefix(end + 1);
  }
  out.push_back(text);
  return out;
}

CommandResult<NodeEntries> entries_of_cards(std::string_view text, const std::string& file) {
  NodeEntries out{file, "", {}};
  for (const std::string_view card_text : cards_in(text)) {
    const Result<wire::SignedNodeCard> read = wire::parse_node_card(card_text);
    if (!read) return usage(file + ": " + read.error().message, "ask for the node's card again");
    if (!out.quorum.empty() && out.quorum != read->card.quorum)
      return usage(file + " has cards of different quorums", "add those of one quorum only");
    out.quorum = read->card.quorum;
    out.nodes.push_back(home::node_of(read->card));
    out.cards.push_back(read->signed_card);
  }
  return out;
}

// What two entries must not share; empty if they share nothing.
std::string_view shared_by(const RosterNode& node, const RosterNode& other) {
  if (node.name == other.name) return "name";
  if (node.address == other.address) return "address";
  const auto has = [&](const ed25519::Point& key) {
    return other.identity == key || other.cosigner == key;
  };
  return has(node.identity) || has(node.cosigner) ? "key" : "";
}

// A home's two files, changed in memory and then stored.
class RosterEdit {
 public:
  static CommandResult<RosterEdit> open(const home::Home& home) {
    RosterEdit out(home);
    QUORATE_TRY(out.text_, home::read_file(home.roster(), home::roster_limit));
    QUORATE_TRY(out.written_, home::parse_roster(out.text_, home.roster().string()));
    out.learned_ = home::load_learned(home, out.written_);
    return out;
  }
  static RosterEdit make(const home::Home& home, const std::string& quorum) {
    RosterEdit out(home);
    out.written_.quorum = quorum;
    return out;
  }

  const std::string& quorum() const { return written_.quorum; }
  home::Roster roster() const { return home::merged(written_, learned_); }
  bool is_new() const { return text_.empty(); }
  const RosterNode* written(const RosterNode& node) const { return written_.find(node.identity); }

  CommandResult<Done> add(const RosterNode& node, Clash clash, const std::string& file) {
    QUORATE_CHECK(free_capacity(node, clash, file));
    const auto old = std::ranges::find(written_.nodes, node.identity, &RosterNode::identity);
    if (old == written_.nodes.end()) {
      written_.nodes.push_back(node);
      changes_.push_back({What::added, node});
      return Done{};
    }
    const bool is_same = old->name == node.name && old->operator_name == node.operator_name &&
                         old->cosigner == node.cosigner;
    if (!is_same && clash == Clash::refuse) {
      return usage(file + " gives " + old->name +
                       " a different name, operator or cosigner than the roster does",
                   "if the file is right, use `quorate roster add --replace`");
    }
    const What kind = old->address == node.address ? What::unchanged : What::moved;
    changes_.push_back({is_same ? kind : What::replaced, node});
    *old = node;
    return Done{};
  }

  void remove(const RosterNode& node) {
    const ed25519::Point& identity = node.identity;
    std::erase_if(written_.nodes,
                  [&](const RosterNode& candidate) { return candidate.identity == identity; });
    std::erase_if(learned_.entries,
                  [&](const auto& entry) { return entry.node.identity == identity; });
    for (auto* const set : {&learned_.members, &learned_.voters, &learned_.retired})
      set->erase(identity);
    learned_.removed.insert_or_assign(node.name, identity);
    changes_.push_back({What::removed, node});
  }

  // More than half of roster.toml can vouch for a new root. Were nodes only ever taken out of it,
  // while their successors are learned, that would in the end be one node.
  CommandResult<Done> write_down_voters() {
    const home::Roster now = roster();
    for (const RosterNode& node : now.nodes) {
      if (!node.is_learned || !node.has_vote) continue;
      for (const RosterNode& other : written_.nodes) {
        const std::string_view shared = shared_by(node, other);
        if (shared.empty()) continue;
        return usage(
            node.name + " and " + other.name + " have the same " + std::string(shared) +
                ", so the roster can't hold both",
            "ask their operators which is right, and remove the other in the same command");
      }
      written_.nodes.push_back(
          {node.name, node.operator_name, node.address, node.identity, node.cosigner});
      changes_.push_back({What::added, written_.nodes.back()});
    }
    return Done{};
  }

  CommandResult<std::vector<RosterChange>> store() {
    const std::string file = home_.roster().string();
    if (written_.nodes.empty())
      return usage(file + " would have no node left after this change",
                   "add the new nodes first: `quorate roster add`");
    std::string text = home::format(written_);
    QUORATE_CHECK(home::parse_roster(text, file));
    if (!text_.empty()) {
      QUORATE_TRY(text, home::with_nodes(text_, written_, file));
    }
    if (text != text_)
      QUORATE_CHECK(home::write_file(home_.roster(), text, 0644, home::Existing::replace));
    if (std::ranges::count(changes_, What::removed, &RosterChange::what) > 0) {
      learned_.quorum = written_.quorum;
      QUORATE_CHECK(home::save_learned(home_, learned_));
    }
    return changes_;
  }

 private:
  explicit RosterEdit(home::Home home) : home_(std::move(home)) {}

  // Name, address and cosigner are only the entry's word, so they must not win it more than one
  // place.
  CommandResult<Done> free_capacity(const RosterNode& node, Clash clash, const std::string& file) {
    const home::Roster before = roster();
    std::vector<const RosterNode*> displaced;
    std::vector<std::string> clashes;
    for (const RosterNode& other : before.nodes) {
      const std::string_view shared = shared_by(node, other);
      if (other.identity == node.identity || shared.empty()) continue;
      // Its address and its cosigner are only its own word, and must keep nobody out.
      if (other.is_learned && shared != "name") continue;
      displaced.push_back(&other);
      clashes.push_back("the " + std::string(shared) + " of " + other.name);
    }
    if (displaced.empty()) return Done{};
    const std::string message = file + ": " + node.name + " has " + enumerated(clashes, " and ");
    const std::string advice =
        "ask its operator why; if those nodes have left, `quorate roster remove` takes them out";
    if (displaced.size() > 1)
      return usage(
          message + ", so it clashes with several nodes of the roster, but can replace only one",
          advice);
    const RosterNode* const own = before.find(node.identity);
    if (own != nullptr && (!own->is_learned || (own->has_vote && !displaced.front()->is_retired)))
      return usage(message + ", but is in the roster already, as " + own->name, advice);
    if (clash == Clash::refuse) {
      return usage(message + ", which is another node of the roster",
                   "if it takes that node's place, use `quorate roster add --replace`");
    }
    remove(*displaced.front());
    return Done{};
  }

  home::Home home_;
  std::string text_;  // empty: there is no roster yet
  home::Roster written_;
  home::Learned learned_;
  std::vector<RosterChange> changes_;
};

CommandResult<RosterEdit> edit_for(const home::Home& home, const RosterAddition& addition) {
  if (home::is_there(home.roster())) return RosterEdit::open(home);
  std::string quorum = addition.quorum;
  for (const NodeEntries& entries : addition.entries) {
    if (quorum.empty()) quorum = entries.quorum;
  }
  if (!encoding::is_name(quorum)) {
    return usage("a new roster needs the name of its quorum: 1 to 63 characters of a-z, 0-9 and -",
                 "give the nodes' cards (`quorate-node card DIR`), or use `quorate roster add "
                 "--quorum NAME`");
  }
  return RosterEdit::make(home, quorum);
}

// Each node is a vote, and what one operator sends must not bring him several, nor speak for
// others. Anybody can write a file that looks like a roster.
CommandResult<Done> check_one_change(const RosterEdit& edit, const RosterAddition& addition,
                                     const NodeEntries& entries) {
  if (entries.is_roster && addition.trusts_rosters) return Done{};
  if (edit.is_new() && addition.entries.size() == 1) return Done{};
  std::vector<std::string> changed;
  for (const RosterNode& node : entries.nodes) {
    const RosterNode* const old = edit.written(node);
    if (old == nullptr || (entries.cards.empty() && *old != node)) changed.push_back(node.name);
  }
  if (changed.size() <= 1) return Done{};
  return usage(entries.file + " would add or change several nodes: " + joined(changed),
               entries.is_roster
                   ? "if it is a roster from your administrator, and not one operator's card, use "
                     "`quorate roster add --whole`"
                   : "if you expect them all, give each node's card in a file of its own");
}

}  // namespace

CommandResult<NodeEntries> read_node_entries(const Path& file) {
  if (home::is_link(file.native())) {
    QUORATE_TRY(home::QuorumLink link, home::parse_link(file.native()));
    return NodeEntries{
        "the link", std::move(link.roster.quorum), std::move(link.roster.nodes), {}, true};
  }
  const std::string display_name = file == "-" ? "standard input" : utf8::printable(file.string());
  const Result<std::string> text = home::read_file(file, home::roster_limit);
  if (!text) return usage(text.error().message, "name a roster, or a node's card");
  const std::string toml = settings::pasted_toml(*text);
  Result<settings::Section> top = settings::Section::parse(toml, display_name);
  // Before the cards, since a roster may have had cards appended to it.
  if (top && (top->has("version") || top->has("quorum"))) {
    if (file.extension() == ".card")
      return usage(display_name + " is a roster, not a node's card",
                   "ask for the node's card again");
    QUORATE_TRY(home::Roster whole, home::parse_roster(toml, display_name));
    return NodeEntries{display_name, std::move(whole.quorum), std::move(whole.nodes), {}, true};
  }
  // Of a person's card too, so that the message says what it is.
  if (wire::is_node_card(*text) || text->find("-----BEGIN ") != std::string::npos)
    return entries_of_cards(*text, display_name);
  if (!top) return command_error(std::move(top).error(), "name a roster, or a node's card");
  QUORATE_TRY(std::vector<settings::Section> sections,
              top->sections("node", home::roster_nodes_limit));
  if (sections.empty())
    return usage(display_name + " names no node", "name a roster, or a node's card");
  NodeEntries out{display_name, "", {}};
  for (settings::Section& section : sections) {
    QUORATE_TRY(RosterNode node, home::read_roster_node(section));
    QUORATE_CHECK(section.finish());
    out.nodes.push_back(std::move(node));
  }
  QUORATE_CHECK(top->finish());
  return out;
}

CommandResult<std::vector<RosterChange>> add_to_roster(const home::Home& home,
                                                       const RosterAddition& addition) {
  QUORATE_TRY(RosterEdit edit, edit_for(home, addition));
  const auto check_quorum = [&](const std::string& quorum,
                                const std::string& where) -> CommandResult<Done> {
    if (quorum.empty() || quorum == edit.quorum()) return Done{};
    return usage(where + " is for the quorum " + utf8::printable(quorum) +
                     ", and this home is for " + edit.quorum(),
                 "each quorum has a home of its own: name another with --home");
  };
  QUORATE_CHECK(check_quorum(addition.quorum, "the addition"));
  std::vector<RosterNode> added_nodes;
  for (const NodeEntries& entries : addition.entries) {
    QUORATE_CHECK(check_quorum(entries.quorum, entries.file));
    QUORATE_CHECK(check_one_change(edit, addition, entries));
    for (const RosterNode& node : entries.nodes) {
      if (std::ranges::count(added_nodes, node) > 0) continue;
      for (const RosterNode& other : added_nodes) {
        const std::string_view shared = shared_by(node, other);
        if (shared.empty()) continue;
        return usage(entries.file + ": " + node.name + " has the " + std::string(shared) + " of " +
                         other.name + ", which is to be added too",
                     "give one entry for each node");
      }
      added_nodes.push_back(node);
      QUORATE_CHECK(edit.add(node, addition.clash, entries.file));
    }
  }
  return edit.store();
}

CommandResult<std::vector<RosterChange>> add_nodes(Client& client, const RosterAddition& addition) {
  QUORATE_TRY(std::vector<RosterChange> changes, add_to_roster(client.home(), addition));
  QUORATE_CHECK(client.read_roster_again());
  return changes;
}

CommandResult<std::vector<RosterChange>> remove_from_roster(const home::Home& home,
                                                            const std::vector<std::string>& names) {
  QUORATE_TRY(RosterEdit edit, RosterEdit::open(home));
  const home::Roster before = edit.roster();
  for (const std::string& name : std::set<std::string>(names.begin(), names.end())) {
    const RosterNode* const node = before.find(name);
    if (node == nullptr) {
      return usage("the roster has no node called " + utf8::printable(name),
                   "`quorate roster show --all` shows its nodes");
    }
    edit.remove(*node);
  }
  QUORATE_CHECK(edit.write_down_voters());
  return edit.store();
}

std::vector<std::string> bring_cards(Client& client, std::span<const encoding::Signed> cards) {
  std::vector<std::string> silent;
  const CommandResult<rpc::NodeConnections*> quorum = client.quorum();
  if (!quorum) {
    client.observer().warn(quorum.error().what);
    for (const RosterNode& node : client.roster().nodes) silent.push_back(node.name);
    return silent;
  }
  const rpc::Milliseconds timeout = client.options().timeout();
  const std::vector<rpc::NodeDescription> answers =
      rpc::describe(**quorum, timeout, rpc::WaitPolicy::first_failure);
  rpc::RosterUpdater& updater = *(*quorum)->roster_updater();
  updater.learn(**quorum);
  silent = updater.carry_cards(**quorum, answers, cards, timeout);
  for (const auto& [node, description] : answers) {
    const RosterNode* const now = client.roster().find(node.identity);
    if (!description && now != nullptr && !now->is_retired) silent.push_back(node.name);
  }
  return silent;
}

}  // namespace quorate::operations
