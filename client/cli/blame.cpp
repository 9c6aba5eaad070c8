// `quorate audit verify --blame FILE`: checks the proof that a node lied.
//
// quorate blame: which nodes lied to this client, and the proofs.

#include "client/cli/commands.h"
#include "client/home/blames.h"
#include "client/home/roster_updates.h"
#include "client/home/seen_ledgers.h"
#include "crypto/base/hex.h"
#include "platform/text/display.h"

namespace quorate::cli {
namespace {

Json guilt_json(const ceremony::WrongPartial& evidence, const ceremony::Conviction& guilt,
                const std::string& node) {
  return {{"node", node},
          {"identity", to_hex(guilt.liar.identity.bytes())},
          {"participant", guilt.liar.index.number()},
          {"root", evidence.record.root},
          {"root_id", to_hex(evidence.record.root_id())},
          {"epoch", evidence.record.members.epoch},
          {"session", to_hex(guilt.session)},
          {"document", to_hex(guilt.document)}};
}

struct Known {
  std::string node;  // as the roster calls it; empty: nobody here knows it
  std::string root_problem;
};

// What this machine knows in addition to the file. The proof does not depend on it.
Known known_here(const ceremony::WrongPartial& evidence, const ceremony::Conviction& guilt,
                 const Common& common) {
  Known known;
  const auto home = home::Home::locate(common.home, home::Environment::of_process());
  if (!home) return known;
  if (const auto roster = home::load_roster(*home)) {
    const home::RosterNode* const node = roster->find(guilt.liar.identity);
    if (node != nullptr) known.node = node->name;
  }
  const auto pinned = home::KnownRoots(*home).find(evidence.record.root);
  if (pinned && !is_same_root(*pinned, evidence.record)) {
    known.root_problem = "a different root is pinned here under this name";
  }
  return known;
}

std::string format_guilt(const ceremony::WrongPartial& evidence, const ceremony::Conviction& guilt,
                         const Known& known) {
  const std::string key = to_hex(guilt.liar.identity.bytes());
  std::string out =
      (known.node.empty() ? "the node with the identity " + key : known.node + " (" + key + ")") +
      " is guilty: it signed a wrong partial signature\n";
  out += "  root     " + evidence.record.root + ", key " + to_hex(evidence.record.root_id()) +
         ", epoch " + std::to_string(evidence.record.members.epoch) + ", participant " +
         std::to_string(guilt.liar.index.number()) + "\n";
  out += (evidence.record.signs_in_sessions() ? "  session  " : "  request  ") +
         to_hex(guilt.session) + "\n";
  out += "  document " + to_hex(guilt.document) + "\n";
  out += "  this was checked against the root's record, which every member signed, this node too\n";
  if (known.node.empty()) out += "  no node of the roster here has that identity\n";
  if (!known.root_problem.empty()) out += "  note: " + known.root_problem + "\n";
  return out;
}

std::string times(std::size_t count) {
  return count == 1 ? "once" : std::to_string(count) + " times";
}

CommandResult<Exit> list_blames(const Common& common, const Console& console) {
  QUORATE_TRY(const Client client, Client::open(common, console));
  QUORATE_TRY(const std::vector<home::Blame> blames, home::Blames(client.home()).list());
  std::string text;
  Json json = Json::array();
  for (const home::Blame& blame : blames) {
    const std::string node = node_name(client.roster(), blame.liar);
    const bool is_portable = blame.evidence.certificate.has_value();
    text += node + "  root " + blame.evidence.record.root + ", epoch " +
            std::to_string(blame.evidence.record.members.epoch) + "  " + blame.file.string() +
            (is_portable ? "" : "  (lacks the ceremony certificate, so others can't verify it)") +
            "\n";
    json.push_back({{"node", node},
                    {"identity", to_hex(blame.liar.bytes())},
                    {"root", blame.evidence.record.root},
                    {"epoch", blame.evidence.record.members.epoch},
                    {"file", blame.file.string()},
                    {"has_certificate", is_portable}});
  }
  if (blames.empty()) text = "no node has lied to this client\n";
  console.result(text, {{"blames", json}});
  return Exit::done;
}

CommandResult<ed25519::Point> identity_of(const Client& client, const std::string& name) {
  const home::RosterNode* const node = client.roster().find(name);
  if (node != nullptr) return node->identity;
  const Result<Bytes> key = from_hex(name);
  if (key && key->size() == 32) {
    if (const auto point = ed25519::Point::parse(*key)) return *point;
  }
  return usage("\"" + name + "\" is neither a node of the roster nor an identity key in hex",
               "`quorate blame list` shows who is blamed");
}

CommandResult<Exit> clear(const std::string& name, const Common& common, const Console& console) {
  QUORATE_TRY(const Client client, Client::open(common, console));
  QUORATE_TRY(const ed25519::Point liar, identity_of(client, name));
  QUORATE_TRY(const std::size_t cleared, home::Blames(client.home()).clear(liar));
  const std::string node = node_name(client.roster(), liar);
  QUORATE_TRY(const bool had_contradiction, home::SeenLedgers(client.home()).clear(node, liar));
  std::string text;
  if (had_contradiction) text = "the ledger of " + node + " is accepted in its current state\n";
  if (cleared > 0) {
    text += node + " was blamed " + times(cleared) +
            ", and is asked like the others again; the proofs are in " +
            (client.home().blames() / "cleared").string() + "\n";
  }
  console.result(text.empty() ? node + " is not blamed\n" : text,
                 {{"node", node}, {"cleared", cleared}, {"ledger_cleared", had_contradiction}});
  return Exit::done;
}

}  // namespace

CommandResult<Exit> verify_blame(const Path& file, const Common& common, const Console& console) {
  QUORATE_TRY(const ceremony::WrongPartial evidence, home::read_blame(file));
  const Result<ceremony::Conviction> guilt = ceremony::prove_blame(evidence);
  if (!guilt) {
    return command_error(
        Error{guilt.error().code, display(file) + " proves nothing: " + guilt.error().message});
  }
  const Known known = known_here(evidence, *guilt, common);
  Json json = guilt_json(evidence, *guilt, known.node);
  json["guilty"] = true;
  json["note"] = known.root_problem;
  console.result(format_guilt(evidence, *guilt, known), json);
  return Exit::done;
}

void add_blame(CLI::App& program, Chosen& chosen) {
  CLI::App& blame = add_group(
      program, "blame", "Manage the proofs that nodes sent this client a wrong partial signature",
      "  quorate blame list\n"
      "  quorate audit verify --blame ~/.config/quorate/blame/FILE");
  CLI::App& listing =
      add_command(blame, "list", "List the proofs in this home", "  quorate blame list");
  choose(listing, chosen, add_common(listing, Nodes::home), list_blames);
  CLI::App& clearing = add_command(
      blame, "clear", "Trust a node again, once you know why it signed wrongly or lost records",
      "  quorate blame clear bravo");
  add_text(clearing, {"NODE", "its name in the roster, or its identity key"}, Need::required,
           bind_command(clearing, chosen, clear, Nodes::home));
}

}  // namespace quorate::cli
