// `quorate status`: which nodes answer, and how many more may fail. Also `quorate blame` and
// `quorate introduce`.

#include <algorithm>

#include "client/cli/commands.h"
#include "client/cli/format_status.h"
#include "client/home/files.h"
#include "client/home/home.h"
#include "client/operations/roots/quorum_snapshot.h"
#include "client/rpc/node_connections.h"
#include "client/status/report.h"
#include "crypto/base/hex.h"
#include "crypto/base/printable.h"
#include "crypto/base/system_entropy.h"
#include "platform/text/display.h"
#include "platform/text/settings.h"
#include "proto/ssh/key_text.h"
#include "proto/status/metrics.h"
#include "proto/status/page.h"
#include "proto/wire/cards.h"
#include "version.h"

namespace quorate::cli {
namespace {

constexpr std::chrono::seconds poll_interval(2);

struct StatusArguments {
  bool is_watching = false;
  std::optional<Path> page;
  std::optional<Path> metrics;
};

// The same page and metrics that a gateway serves, as files.
Status write_status_files(const Client& client, const status::StatusReport& report,
                          const StatusArguments& arguments) {
  if (!arguments.page && !arguments.metrics) return Done{};
  status::Overview overview;
  overview.name = client.roster().quorum;
  overview.about = "a quorum of " + std::to_string(client.roster().nodes.size()) + " nodes";
  overview.version = std::string(version);
  overview.now_ms = now_s() * 1000;
  status::show(report, client.home(), client.roster(), overview);
  if (arguments.page) {
    QUORATE_CHECK(
        home::write_file(*arguments.page, status::page(overview), 0644, home::Existing::replace));
  }
  if (!arguments.metrics) return Done{};
  return home::write_file(*arguments.metrics, status::metrics(overview), 0644,
                          home::Existing::replace);
}

// With --watch it runs until somebody presses Ctrl-C, and prints one JSON object after another.
CommandResult<Exit> run_status(const StatusArguments& arguments, const Common& common,
                               const Console& console) {
  QUORATE_TRY(Client client, Client::open(common, console));
  while (true) {
    if (arguments.is_watching && console.style() == Style::text) console.clear();
    QUORATE_TRY(const status::StatusReport report, check_status(client));
    QUORATE_CHECK(write_status_files(client, report, arguments));
    std::string text = formatted(report);
    Json json = json_of(client.roster(), report);
    for (const std::string& line : expiring_keys(client)) {
      text += line + "\n";
      json["expiring_keys"].push_back(line);
    }
    console.result(text, json);
    // Whoever joined under a name wants more than to log in.
    const bool is_unknown = !client.defaults().name.empty() && report.is_view_of_guest();
    if (!arguments.is_watching)
      return is_unknown && exit_of(report) == Exit::done ? Exit::too_few : exit_of(report);
    QUORATE_TRY(rpc::NodeConnections* const quorum, client.quorum());
    quorum->run_for(poll_interval);
  }
}

struct IntroduceArguments {
  std::string name;
  std::vector<std::string> roles;
  std::optional<Path> administrator_key;
  std::optional<Path> requester_key;
};

struct KeyFile {
  Path path;
  std::string option;  // that names it
};

// The key's line with this comment, or with the file's own comment if this one is empty.
CommandResult<std::string> key_line(const KeyFile& file, std::string comment) {
  const Result<std::string> text = home::read_file(file.path, ssh::key_text_limit);
  if (!text) return usage(text.error().message);
  const Result<ssh::PublicKey> key = ssh::read_key(*text);
  if (!key) {
    return usage(display(file.path) + " holds no OpenSSH public key: " + key.error().message,
                 file.option + " takes the .pub file that ssh-keygen writes beside a key");
  }
  if (comment.empty()) comment = printable(ssh::read_key_line(*text)->comment);
  return key->line(comment);
}

std::string in_quotes(const std::vector<std::string>& values) {
  std::string out;
  for (const std::string& value : values) out += (out.empty() ? "\"" : ", \"") + value + "\"";
  return "[" + out + "]";
}

std::string person(const std::string& name, const std::string& line) {
  return "\n[[person]]\nname = \"" + name + "\"\nkeys = [" + settings::in_quotes(line) + "]\n";
}

// For policy.toml, which is another file: nothing else is printed.
CommandResult<Exit> introduce_requester(const IntroduceArguments& arguments,
                                        const Console& console) {
  if (arguments.administrator_key || !arguments.roles.empty()) {
    return usage(
        "--requester-key prints what goes into policy.toml, and --roles and --admin-key "
        "what goes into node.toml",
        "run the command once for each file");
  }
  QUORATE_TRY(const std::string line, key_line({*arguments.requester_key, "--requester-key"}, ""));
  console.result(person(arguments.name, line),
                 {{"name", arguments.name}, {"keys", Json::array({line})}});
  return Exit::done;
}

CommandResult<Exit> introduce(const IntroduceArguments& arguments, const Common& common,
                              const Console& console) {
  if (!wire::is_person_name(arguments.name)) {
    return usage(std::string("NAME is not a valid name: use ") + wire::person_name_rule);
  }
  if (has_terminal()) {
    console.note(
        "`quorate join " + arguments.name +
        "` is easier: it prints one card for `quorate-node admit`, and no operator edits a "
        "file");
  }
  if (arguments.requester_key) return introduce_requester(arguments, console);
  const auto is_role = [](const std::string& role) {
    return role == "operator" || role == "auditor" || role == "acme";
  };
  if (!std::ranges::all_of(arguments.roles, is_role)) {
    return usage(
        "--roles takes operator (may lead ceremonies), auditor (may read the ledgers), acme (is an "
        "ACME front end)");
  }
  QUORATE_TRY(const home::Home home,
              home::Home::locate(common.home, home::Environment::of_process()));
  std::error_code failed;  // shows when the key is written
  std::filesystem::create_directories(home.folder(), failed);
  SystemEntropy entropy;
  QUORATE_TRY(const ed25519::SigningKey key,
              home::load_or_create_identity(home.identity(), entropy));
  const std::string identity = to_hex(key.public_key().bytes());
  std::string text = "\n[[client]]\nname = \"" + arguments.name + "\"\nidentity = \"" + identity +
                     "\"\nroles = " + in_quotes(arguments.roles) + "\n";
  Json json = {{"name", arguments.name}, {"identity", identity}, {"roles", arguments.roles}};
  if (arguments.administrator_key) {
    QUORATE_TRY(const std::string line,
                key_line({*arguments.administrator_key, "--admin-key"}, arguments.name));
    text += person(arguments.name, line) + "roles = [\"administrator\"]\n";
    json["administrator_key"] = line;
  }
  console.result(text, json);
  return Exit::done;
}

}  // namespace

void add_status(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "status", "Show which nodes answer, and how many failures each root survives",
      "  quorate status\n"
      "  exits with 3 if a root has too few usable nodes to sign, and with 1 if a node shows a\n"
      "  smaller ledger than before, or has forgotten an epoch that it confirmed, or if a trial "
      "shows\n"
      "  that signing, revoking or renewing would fail");
  auto& arguments = bind_command(command, chosen, run_status, Nodes::contacted);
  add_flag(command, {"--watch", "refresh every two seconds"}, arguments.is_watching);
  add_path(command, {"--page", "also write the status as a web page", "FILE"}, arguments.page);
  add_path(command, {"--metrics", "also write the status for Prometheus", "FILE"},
           arguments.metrics);
}

// quorate introduce: what a node's operator adds to node.toml, so that this client may connect.

void add_introduce(CLI::App& program, Chosen& chosen) {
  CLI::App& command = add_command(
      program, "introduce", "Print the lines for node.toml that let this client connect",
      "  quorate introduce alice --roles operator,auditor --admin-key ~/.ssh/id_ed25519.pub\n"
      "  quorate introduce alice --requester-key ~/.ssh/id_ed25519.pub\n"
      "  `quorate join alice` is easier: it prints one card, and no operator edits a file");
  auto& arguments = bind_command(command, chosen, introduce, Nodes::home);
  add_text(command, {"NAME", "this client's name at the nodes"}, Need::required, arguments.name);
  add_list(
      command,
      {"--roles",
       "operator: may lead ceremonies; auditor: may read the ledgers; acme: is an ACME front end",
       "R,..."},
      Need::optional, arguments.roles);
  add_path(command,
           {"--admin-key", "also make the owner of this public key an administrator", "KEY.pub"},
           arguments.administrator_key);
  add_path(command,
           {"--requester-key",
            "print only the section for policy.toml that names this public key as a requester",
            "KEY.pub"},
           arguments.requester_key);
}

}  // namespace quorate::cli
