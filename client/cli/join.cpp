// `quorate join` makes the home and prints its card. `quorate defaults` changes what it keeps.

#include <algorithm>

#include "client/cli/commands.h"
#include "client/operations/access/access.h"
#include "client/operations/base/roster_changes.h"
#include "client/operations/changes/link.h"
#include "client/operations/join/join.h"
#include "client/operations/login/known_hosts.h"
#include "client/operations/signing/job.h"
#include "crypto/base/hex.h"
#include "platform/text/display.h"
#include "platform/text/utf8.h"

namespace quorate::cli {
namespace {

struct JoinArguments {
  std::string name;
  std::optional<Path> key;
  std::vector<std::string> roster;
  std::optional<Path> known_hosts;
  bool is_server = false;
  bool is_timer = false;
  bool is_administrator = false;
  std::optional<Path> output;
  std::string link;
  bool is_further_quorum = false;
};

// A slip such as -o ~/.ssh/id_ed25519 must not cost a key.
CommandResult<Done> check_card_output(const Path& file) {
  if (!home::is_there(file)) return Done{};
  const Result<std::string> text = home::read_file(file, wire::card_file_limit);
  if (text && (text->empty() || wire::parse_person_card(*text))) return Done{};
  return usage(display(file) + " exists, and is not a card", "name another file with -o");
}

std::string usual_grants(const wire::PersonCard& person_card) {
  switch (person_card.kind) {
    case wire::CardKind::person:
      return person_card.requests_admin_role ? "admins --role administrator,operator,auditor"
                                             : "engineers";
    case wire::CardKind::server: return "servers";
    case wire::CardKind::timer: return "timers";
  }
  return {};
}

// `file` is empty where the card was printed.
std::string what_follows_joining(const Joined& done, const std::string& file) {
  const std::string file_argument = file.empty() ? done.card.name + ".card" : shell_argument(file);
  const bool is_shared = home::is_there(done.home.home.domain());
  std::string out = "The home of " + done.card.name + " is " + display(done.home.home.folder()) +
                    ", and its key is " + display(done.key) + ".\n" + "Send " +
                    (file.empty() ? "this card" : file_argument) +
                    (is_shared ? " to an operator, who runs:\n  quorate admit "
                               : " to each operator, who runs:\n  quorate-node admit DIR ") +
                    file_argument + " --group " + usual_grants(done.card) + "\n" +
                    "Tell the operators its check code by another way, such as the telephone: " +
                    wire::check_code(done.card);
  if (done.card.requests_admin_role || done.card.kind == wire::CardKind::timer) {
    out += std::string(
               "\nFor a node that does not exist yet, its operator gives the card to `quorate-node "
               "init ") +
           (done.card.requests_admin_role ? "--admin" : "--timer") + "` instead.";
  }
  if (!done.home.has_roster)
    out +=
        "\n"
        "This home has no roster yet: run `quorate roster add FILE` with a roster or the nodes' "
        "cards.";
  return out;
}

// Both quorums sign one statement, so they must know the person by one name and key.
CommandResult<Done> aim_at_further_home(JoinParams& params) {
  QUORATE_TRY(const home::Home own,
              home::Home::locate(params.home.home, home::Environment::of_process()));
  QUORATE_TRY(const home::Defaults defaults, home::load_defaults(own));
  if (defaults.name.empty() || params.home.roster.empty() || params.key ||
      (!params.name.empty() && params.name != defaults.name))
    return usage(
        "--also needs --to or --roster, and reuses the name and key with which you joined your "
        "first quorum",
        "join a first quorum without --also; with it, leave out --key and any other name");
  QUORATE_TRY(const home::Roster first, home::load_roster(own.roster()));
  QUORATE_TRY(const NodeEntries other, read_node_entries(params.home.roster.front()));
  if (other.quorum.empty() || other.quorum == first.quorum)
    return usage("--also needs a quorum with a name other than " + first.quorum +
                     ", which you have joined already",
                 "give the other quorum's link with --to, or its roster with --roster");
  params.home.home = other_homes(own) / other.quorum;
  params.name = defaults.name;
  QUORATE_TRY(params.key, own.requester_key({}));
  return Done{};
}

CommandResult<Exit> run_join(const JoinArguments& arguments, const Common& common,
                             const Console& console) {
  if (int{arguments.is_server} + int{arguments.is_timer} + int{arguments.is_administrator} > 1)
    return usage("--server, --timer and --admin exclude each other: use only one of them");
  const bool has_file = arguments.output && *arguments.output != "-";
  if (has_file) QUORATE_CHECK(check_card_output(*arguments.output));
  JoinParams params{{common.home, {arguments.roster.begin(), arguments.roster.end()}},
                    arguments.name,
                    arguments.key};
  if (arguments.is_server) params.kind = wire::CardKind::server;
  if (arguments.is_timer) params.kind = wire::CardKind::timer;
  params.is_administrator = arguments.is_administrator;
  params.may_prompt_passphrase = has_terminal();
  std::optional<Path> known_hosts = arguments.known_hosts;
  std::string domain;
  if (!arguments.link.empty()) {
    QUORATE_TRY(const home::QuorumLink link, home::parse_link(arguments.link));
    params.home.roster.emplace_back(home::format(link));
    // A further quorum must not be able to speak for the first one's servers.
    if (!known_hosts && params.kind == wire::CardKind::person && !arguments.is_further_quorum)
      known_hosts = home::format(link);
    domain = link.domain;
  }
  if (arguments.is_further_quorum) QUORATE_CHECK(aim_at_further_home(params));
  QUORATE_TRY(const auto authorities, read_host_authorities(known_hosts));
  QUORATE_TRY(const Joined done, join(params, console));
  if (!domain.empty()) QUORATE_CHECK(quorum_domain(done.home.home, domain));
  QUORATE_CHECK(add_known_hosts(authorities, done.key, console));

  const std::string text = wire::format_card(done.card);
  Json json = {{"name", done.card.name},
               {"kind", wire::name(done.card.kind)},
               {"administrator", done.card.requests_admin_role},
               {"home", done.home.home.folder().string()},
               {"has_roster", done.home.has_roster},
               {"identity", to_hex(done.card.identity.bytes())},
               {"key", done.key.string()},
               {"is_key_new", done.is_key_new},
               {"check_code", wire::check_code(done.card)},
               {"card", text}};
  if (!has_file) {
    console.result(text, json);
    if (console.style() == Style::text) console.note(what_follows_joining(done, ""));
    return Exit::done;
  }
  QUORATE_CHECK(home::write_file(*arguments.output, text, 0644, home::Existing::replace));
  json["written"] = arguments.output->string();
  console.result(what_follows_joining(done, arguments.output->string()) + "\n", json);
  return Exit::done;
}

CommandResult<Exit> run_defaults(const std::vector<std::string>& assignments, const Common& common,
                                 const Console& console) {
  std::vector<home::DefaultChange> changes;
  for (const std::string& assignment : assignments) {
    const std::size_t sign = assignment.find('=');
    if (sign == std::string::npos) {
      return usage("expected KEY=VALUE, not " + utf8::printable(assignment),
                   "`quorate defaults` lists the keys; KEY= unsets one");
    }
    changes.push_back({assignment.substr(0, sign), assignment.substr(sign + 1)});
  }
  QUORATE_TRY(const home::Home home,
              home::Home::locate(common.home, home::Environment::of_process()));
  QUORATE_TRY(const home::Defaults now, set_defaults(home, changes));

  constexpr std::size_t key_width = 19;
  std::string text;
  Json values = Json::object();
  for (const home::DefaultKey& key : home::default_keys()) {
    const std::string value = value_of(now, key.key);
    if (!value.empty()) values[std::string(key.key)] = value;
    const auto is_its = [&](const home::DefaultChange& change) { return change.key == key.key; };
    if (!changes.empty() && std::ranges::none_of(changes, is_its)) continue;
    text += padded(key.key, key_width) +
            (value.empty() ? "(not set: " + std::string(key.what) + ")" : utf8::printable(value)) +
            "\n";
  }
  console.result(text, {{"file", home.defaults().string()}, {"defaults", values}});
  return Exit::done;
}

}  // namespace

void add_join(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "join", "Set this computer up, and print the card that the operators admit",
      "  quorate join bob --to LINK -o bob.card\n"
      "  quorate join wiki --server --roster roster.toml -o wiki.card\n"
      "  quorate join                            prints the card again");
  auto& arguments = bind_command(command, chosen, run_join, Nodes::home);
  add_text(command, {"NAME", "your name at the nodes (default: the home's)"}, Need::optional,
           arguments.name);
  add_path(command,
           {"--key",
            "the SSH key that will sign your requests; made if it is missing (default: the home's, "
            "else ~/.ssh/id_ed25519, or a key in the home for a server or timer)",
            "KEY"},
           arguments.key);
  add_text(
      command,
      {"--to", "the quorum, as `quorate link` prints it; adds its host CA to ~/.ssh/known_hosts",
       "LINK"},
      Need::optional, arguments.link);
  add_flag(command, {"--also", "join a further quorum, for `quorate access`"},
           arguments.is_further_quorum);
  add_positionals(command, {"--roster", "the nodes: a roster, or their cards", "FILE"},
                  arguments.roster);
  add_path(
      command,
      {"--known-hosts", "add the CA of your servers from this file to ~/.ssh/known_hosts", "FILE"},
      arguments.known_hosts);
  add_flag(command, {"--server", "join as a server, which asks for its own certificates"},
           arguments.is_server);
  add_flag(command, {"--timer", "join as the timer that renews revocation lists"},
           arguments.is_timer);
  add_flag(command, {"--admin", "ask to be an administrator; the key also signs proposals"},
           arguments.is_administrator);
  add_path(command, {"-o,--output", "write the card to this file", "CARD"}, arguments.output);
}

// quorate defaults: shows and changes what commands take where no option says it.

void add_defaults(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "defaults", "Show or change the default values of command options",
      "  quorate defaults\n"
      "  quorate defaults ssh_user_root=ssh-users principals=bob,deploy ssh_user_validity=+8h\n"
      "  quorate defaults principals=            unsets it");
  auto& assignments = bind_command(command, chosen, run_defaults, Nodes::home);
  add_positionals(command, {"CHANGE", "KEY=VALUE sets a default, and KEY= unsets it"}, assignments);
}

}  // namespace quorate::cli
