// quorate roster: the nodes that this home knows.

#include <algorithm>

#include "client/cli/commands.h"
#include "client/home/roster_updates.h"
#include "client/operations/base/roster_changes.h"
#include "crypto/base/hex.h"
#include "platform/text/strings.h"

namespace quorate::cli {
namespace {

struct RosterAddArguments {
  std::vector<std::string> files;
  bool replaces = false;
  bool is_whole = false;
  std::string quorum;
};

Json json_of_entry(const home::RosterNode& node) {
  return {{"name", node.name},
          {"operator", node.operator_name},
          {"address", node.address.text()},
          {"identity", to_hex(node.identity.bytes())},
          {"cosigner", to_hex(node.cosigner.bytes())}};
}

std::string change_label(RosterChange::What kind) {
  switch (kind) {
    case RosterChange::What::added: return "added";
    case RosterChange::What::unchanged: return "unchanged";
    case RosterChange::What::moved: return "moved";
    case RosterChange::What::replaced: return "replaced";
    case RosterChange::What::removed: return "removed";
  }
  return {};
}

void print_roster_changes(const Console& console, const home::Home& home,
                          const std::vector<RosterChange>& changes) {
  constexpr std::size_t word_width = 11;
  std::string text;
  Json list = Json::array();
  for (const auto& [kind, node] : changes) {
    text += padded(change_label(kind), word_width) + node.name + " at " + node.address.text() +
            ", identity " + to_hex(node.identity.bytes()) + "\n";
    list.push_back(json_of_entry(node));
    list.back()["change"] = change_label(kind);
  }
  console.result(text, {{"file", home.roster().string()}, {"changes", list}});
}

// Other clients learn from the nodes. A home that has no roots yet may not be known to them.
void pass_cards_on(const RosterAddition& addition, const Common& common, const Console& console) {
  std::vector<encoding::Signed> cards;
  for (const NodeEntries& entries : addition.entries)
    cards.insert(cards.end(), entries.cards.begin(), entries.cards.end());
  if (cards.empty()) return;
  CommandResult<Client> client = Client::open(common, console);
  if (!client) return console.warn(client.error().what);
  const auto roots = client->roots();
  if (!roots || roots->empty()) return;
  const std::vector<std::string> silent = bring_cards(*client, cards);
  if (!silent.empty())
    console.note(joined(silent) + " did not answer; a later `quorate status` sends them the cards");
}

CommandResult<Exit> run_roster_add(const RosterAddArguments& arguments, const Common& common,
                                   const Console& console) {
  QUORATE_TRY(const home::Home home,
              home::Home::locate(common.home, home::Environment::of_process()));
  RosterAddition addition{{},
                          arguments.replaces ? Clash::replace : Clash::refuse,
                          arguments.quorum,
                          arguments.is_whole};
  for (const std::string& file : arguments.files) {
    QUORATE_TRY(NodeEntries entries, read_node_entries(file));
    addition.entries.push_back(std::move(entries));
  }
  QUORATE_TRY(const std::vector<RosterChange> changes, add_to_roster(home, addition));
  print_roster_changes(console, home, changes);
  pass_cards_on(addition, common, console);
  return Exit::done;
}

CommandResult<Exit> run_roster_remove(const std::vector<std::string>& names, const Common& common,
                                      const Console& console) {
  QUORATE_TRY(const home::Home home,
              home::Home::locate(common.home, home::Environment::of_process()));
  QUORATE_TRY(const std::vector<RosterChange> changes, remove_from_roster(home, names));
  print_roster_changes(console, home, changes);
  const std::vector<ceremony::EpochRecord> roots =
      home::KnownRoots(home).list().value_or(std::vector<ceremony::EpochRecord>());
  for (const RosterChange& change : changes) {
    const auto has_it = [&](const ceremony::EpochRecord& root) {
      return root.members.find(change.node.identity) != nullptr;
    };
    const auto root = std::ranges::find_if(roots, has_it);
    if (change.what != RosterChange::What::removed || root == roots.end()) continue;
    console.warn("warning: " + change.node.name + " is a member of the root " + root->root +
                 ", which now has one node less to sign with here; `quorate root reshare` takes a "
                 "node out of a root");
  }
  return Exit::done;
}

CommandResult<Exit> run_roster_show(const bool& shows_all, const Common& common,
                                    const Console& console) {
  QUORATE_TRY(const home::Home home,
              home::Home::locate(common.home, home::Environment::of_process()));
  const Result<home::Roster> written = home::load_roster(home.roster());
  if (!written) return command_error(written.error(), "`quorate roster add FILE` makes a roster");
  const home::Learned learned = home::load_learned(home, *written);
  const Result<std::string> handed =
      home::hand_out(*written, learned, shows_all ? home::Retired::kept : home::Retired::left_out);
  if (!handed)
    return command_error(
        handed.error(),
        "ask their operators which is right; `quorate roster remove` takes the other out");
  const std::string& text = *handed;
  Json nodes = Json::array();
  const home::Roster whole = home::merged(*written, learned);
  for (const home::RosterNode& node : whole.nodes) {
    Json entry = json_of_entry(node);
    entry.update({{"learned", node.is_learned}, {"retired", node.is_retired}});
    if (node.moved_to) entry["moved_to"] = node.moved_to->text();
    nodes.push_back(std::move(entry));
  }
  console.result(text, {{"quorum", whole.quorum}, {"nodes", nodes}, {"roster", text}});
  return Exit::done;
}

}  // namespace

void add_roster(CLI::App& program, Chosen& chosen) {
  CLI::App& group = add_group(program, "roster", "Show or change which nodes this home knows",
                              "  quorate roster show >roster.toml        for a newcomer");

  CLI::App& adding = add_command(group, "add", "Add nodes by their cards, or from another roster",
                                 "  quorate roster add alpha.card bravo.card charlie.card");
  auto& arguments = bind_command(adding, chosen, run_roster_add, Nodes::of_quorums);
  add_files(adding, {"FILE", "a node's card, a roster, or [[node]] entries; - is standard input"},
            arguments.files);
  add_flag(adding, {"--replace", "remove a node that has the name, address or key of a new one"},
           arguments.replaces);
  add_flag(adding, {"--whole", "let a roster add or change several nodes"}, arguments.is_whole);
  add_text(adding, {"--quorum", "the quorum's name, for a new roster made without cards", "NAME"},
           Need::optional, arguments.quorum);

  CLI::App& removing = add_command(group, "remove", "Remove nodes that have left the quorum",
                                   "  quorate roster remove charlie");
  add_files(removing, {"NAME", "a node of the roster"},
            bind_command(removing, chosen, run_roster_remove, Nodes::home));

  CLI::App& showing =
      add_command(group, "show", "Print the roster, with what was learned from the nodes' cards",
                  "  quorate roster show >roster.toml        for a newcomer");
  add_flag(showing, {"--all", "also retired nodes, whose ledgers an auditor needs"},
           bind_command(showing, chosen, run_roster_show, Nodes::home));
}

}  // namespace quorate::cli
