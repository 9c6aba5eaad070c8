// `quorate setup`: roots, timer, alerts.

#include <grp.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "client/cli/commands.h"
#include "client/cli/root.h"
#include "client/cli/signing.h"
#include "client/operations/changes/link.h"
#include "client/operations/dev/process.h"
#include "client/operations/roots/dealing.h"
#include "client/operations/setup/alerts.h"
#include "client/operations/setup/renewal.h"
#include "client/operations/setup/usual_roots.h"
#include "crypto/base/hex.h"
#include "platform/os/process.h"
#include "platform/text/display.h"

namespace quorate::cli {
namespace {

struct SetupRootsArguments : UsualRootsParams {
  std::string algorithm = "rsa-3072";
  bool waits = false;
};

Exit print_set_up_roots(const Console& console, const Client& client, const SetUpRoots& done) {
  std::string text;
  Json roots = Json::array();
  for (const auto& [record, is_new] : done.roots) {
    text += padded(record.root, 12) + " " + padded(is_new ? "created" : "kept", 8) +
            std::to_string(record.members.threshold) + " of " +
            std::to_string(record.members.members.size()) + "  " +
            record.public_key().fingerprint() + "\n";
    roots.push_back(json_of(client, record));
    roots.back()["created"] = is_new;
  }
  text += "\ntrust bundle " + std::to_string(done.bundle_version) + ", sha256 " +
          to_hex(done.bundle_hash) + "\nrevocation list " + std::to_string(done.list_number) +
          ", which must be renewed within a week\n\nHand these out; none is secret:\n";
  std::size_t width = 0;
  for (const SetUpRoots::File& file : done.files)
    width = std::max(width, file.path.string().size());
  Json files = Json::array();
  for (const SetUpRoots::File& file : done.files) {
    text += "  " + padded(file.path.string(), width) + "  " + file.use + "\n";
    files.push_back(file.path.string());
  }
  if (!client.followed_root())
    text += "\nNext, as root on the timer's machine:\n  quorate setup timer --from " +
            display(done.folder) + "\n";
  console.result(
      text, {{"roots", roots},
             {"bundle", {{"version", done.bundle_version}, {"sha256", to_hex(done.bundle_hash)}}},
             {"list", done.list_number},
             {"folder", done.folder.string()},
             {"files", files}});
  return Exit::done;
}

CommandResult<Exit> run_setup_roots(const SetupRootsArguments& arguments, const Common& common,
                                    const Console& console) {
  UsualRootsParams params = static_cast<const UsualRootsParams&>(arguments);
  params.modulus_bits = static_cast<std::uint16_t>(std::stoi(arguments.algorithm.substr(4)));
  if (arguments.waits) params.wait_policy = WaitPolicy::until_expired;
  if (std::ranges::count(params.without, "tls") == 0) QUORATE_CHECK(protect_secrets(console));
  QUORATE_TRY(Client client, Client::open(common, console));
  QUORATE_TRY(const SetUpRoots done, set_up_roots(client, std::move(params)));
  return print_set_up_roots(console, client, done);
}

CommandResult<Exit> run_setup_alerts(const AlertParams& params, const Common& common,
                                     const Console& console) {
  QUORATE_TRY(const WrittenAlerts done, set_up_alerts(common, console, params));
  std::string text;
  Json targets = Json::array();
  for (const ScrapeTarget& target : done.targets) {
    text += padded(target.node, 12) + " http://" + target.address + "/metrics\n";
    targets.push_back({{"node", target.node}, {"address", target.address}});
  }
  Json files = Json::array();
  for (const Path& file : done.files) {
    text += "wrote " + display(file) + "\n";
    files.push_back(file.string());
  }
  text +=
      "Alerts reach people only through an Alertmanager with a receiver.\nA new prometheus.yml "
      "looks for it at " +
      params.alertmanager + ": " + manual_page("docs/run/deliver-alerts.md") + "\n";
  text += done.needs_merge
              ? "The existing prometheus.yml was kept. Next: merge " + display(done.files.back()) +
                    " into it, or replace it with --force; then reload Prometheus\n"
              : "Next: reload Prometheus\n";
  console.result(text, {{"files", files}, {"targets", targets}, {"merge", done.needs_merge}});
  return Exit::done;
}

CommandResult<Exit> run_setup_tls(const SetupRootsArguments& typed, const Common& common,
                                  const Console& console) {
  SetupRootsArguments arguments = typed;
  arguments.waits = true;
  QUORATE_TRY(const home::Home home,
              home::Home::locate(common.home, home::Environment::of_process()));
  QUORATE_TRY(arguments.domain, quorum_domain(home, typed.domain));
  QUORATE_TRY(const EpochRecord trust, home::KnownRoots(home).find("trust"));
  arguments.threshold = trust.members.threshold;
  arguments.without = {"ssh-users", "ssh-hosts", "releases", "access"};
  return run_setup_roots(arguments, common, console);
}

void add_tls_options(CLI::App& command, SetupRootsArguments& arguments) {
  add_text(command, {"--subject", "tls: its name (default: based on the quorum's)", "DN"},
           Need::optional, arguments.terms.subject);
  add_list(command,
           {"--scope", "tls: more domains and networks that it may certify; can't be changed later",
            "A,B,..."},
           Need::optional, arguments.terms.scope);
  add_text(command, {"--crl", "tls: the http:// address that will serve tls.crl.der", "URL"},
           Need::optional, arguments.terms.crl);
  add_text(command, {"--algorithm", "tls: the size of its key", "A"}, Need::optional,
           arguments.algorithm, {"rsa-2048", "rsa-3072", "rsa-4096"});
}

void add_setup_tls(CLI::App& setup, Chosen& chosen) {
  CLI::App& command =
      add_command(setup, "tls", "Add the root for TLS certificates",
                  "  quorate setup tls --crl http://trust.corp.example/tls.crl.der",
                  "It waits until all other operators have run `quorate approve --all`. The whole "
                  "RSA key exists on this computer while it is being split.");
  auto& arguments =
      bind_command(command, chosen, run_setup_tls, Nodes::not_selectable, default_timeout_s);
  add_domain(command, arguments.domain);
  add_tls_options(command, arguments);
  add_path(command,
           {"-o,--output", "the folder for the public files (default: QUORUM-public)", "DIR"},
           arguments.folder);
}

void add_setup_roots(CLI::App& setup, Chosen& chosen) {
  CLI::App& command = add_command(
      setup, "roots", "Create the usual roots, at nodes that keep their people in local files",
      "  quorate setup roots --domain corp.example --wait\n"
      "  Meanwhile each operator runs: quorate-node accept DIR --all --key KEY");
  auto& arguments =
      bind_command(command, chosen, run_setup_roots, Nodes::not_selectable, default_timeout_s);
  add_text(
      command,
      {"--domain", "the servers' domain, as in `quorate-node init --usual-profiles`", "DOMAIN"},
      Need::required, arguments.domain);
  add_number(command, {"--threshold", "how many nodes must sign (default: a majority)", "T"},
             arguments.threshold, {2, 64});
  add_list(command, {"--members", "the nodes that get shares (default: the roster's)", "A,B,..."},
           Need::optional, arguments.members);
  add_list(
      command,
      {"--without", "roots to leave out: ssh-users, ssh-hosts, releases, access or tls", "A,B,..."},
      Need::optional, arguments.without);
  add_tls_options(command, arguments);
  add_wait_for_operators(command, arguments.waits);
  add_path(command,
           {"-o,--output", "the folder for the files to hand out (default: QUORUM-public)", "DIR"},
           arguments.folder);
  add_administrators(command, arguments.signers);
  add_operator_key(command, arguments.signers);
  add_credentials(command, arguments.credentials);
}

void add_setup_alerts(CLI::App& setup, Chosen& chosen) {
  CLI::App& command = add_command(
      setup, "alerts", "Write the rules and settings with which Prometheus watches the nodes",
      "  quorate setup alerts -o /etc/prometheus alpha.card bravo.card charlie.card");
  auto& params = bind_command(command, chosen, run_setup_alerts, Nodes::contacted);
  add_positionals(command, {"CARD", "the nodes' cards (default: ask the nodes of the roster)"},
                  params.cards);
  add_path(command, {"-o,--output", "the folder to write to", "DIR"}, Need::optional,
           params.folder);
  add_repeated(
      command,
      {"--target", "where Prometheus reaches a node's metrics; may be repeated", "NODE=HOST:PORT"},
      params.targets);
  add_text(command, {"--alertmanager", "where a new prometheus.yml sends alerts", "HOST:PORT"},
           Need::optional, params.alertmanager);
  add_flag(command, {"--force", "replace an existing prometheus.yml"}, params.is_forced);
}

// As deploy/systemd/quorate-renew.service has them.
constexpr std::string_view unit_home = "/var/lib/quorate-client";
constexpr std::string_view unit_folder = "/var/lib/quorate-trust";

struct TimerArguments {
  std::optional<Path> from;
  Path to = unit_folder;
  bool skips_start = false;
};

// Root must neither leave files of its own in that home, nor believe what it finds there. So a
// child does the work as the home's owner, and reports its failure itself.
CommandResult<Exit> as_owner_of(const Path& home, const Console& console,
                                const std::function<CommandResult<Done>()>& work) {
  struct stat folder{};
  if (::geteuid() != 0 || ::stat(home.c_str(), &folder) != 0 || folder.st_uid == 0) {
    QUORATE_CHECK(work());
    return Exit::done;
  }
  const pid_t child = ::fork();
  if (child == 0) {
    const bool is_owner = ::setgroups(0, nullptr) == 0 && ::setgid(folder.st_gid) == 0 &&
                          ::setuid(folder.st_uid) == 0;
    const CommandResult<Done> done =
        is_owner ? work() : command_error({Code::io, "can't become the owner of " + display(home)});
    if (!done) console.failed(done.error());
    std::_Exit(static_cast<int>(done ? Exit::done : done.error().exit));
  }
  const std::optional<int> status = child < 0 ? std::nullopt : os::wait_for(child);
  if (status && WIFEXITED(*status)) return static_cast<Exit>(WEXITSTATUS(*status));
  return command_error(
      {Code::internal, "the process that sets up the timer's home did not exit normally"});
}

CommandResult<Exit> run_setup_timer(const TimerArguments& arguments, const Common& common,
                                    const Console& console) {
  ClientOptions options = static_cast<const ClientOptions&>(common);
  const Path home = options.home.value_or(Path(unit_home));
  options.home = home;
  const auto is_same = [](const Path& path, const Path& other) {
    return (path / "").lexically_normal() == other / "";
  };
  if (!arguments.skips_start && !(is_same(home, unit_home) && is_same(arguments.to, unit_folder)))
    return usage(
        "quorate-renew.timer works only with " + std::string(unit_home) + " and " +
            std::string(unit_folder),
        "leave --home and --to out; or add --no-start, and renew from a timer of your own");
  if (!arguments.skips_start && ::geteuid() != 0)
    return usage("only root can start the timer", "run the same command with sudo");
  std::optional<NodeEntries> nodes;
  if (arguments.from) {
    std::error_code absent;
    const Path& from = *arguments.from;
    QUORATE_TRY(nodes, read_node_entries(is_directory(from, absent) ? from / "roster.toml" : from));
  }
  QUORATE_TRY(const Exit prepared, as_owner_of(home, console, [&] {
                return prepare_timer(options, console, nodes, arguments.to);
              }));
  if (prepared != Exit::done) return prepared;

  std::string text = "the newest bundle and lists are in " + display(arguments.to) + "\n";
  if (arguments.skips_start) {
    const std::string path_flags =
        " --home " + home.string() + " --to " + arguments.to.string() + "\n";
    text += "No timer was started. Have the home's owner run these every few minutes:\n";
    for (const char* const command : {"trust update", "revoke --renew", "krl make --renew"})
      text += "  quorate " + (command + path_flags);
  } else if (const auto started =
                 dev::run("systemctl", {"enable", "--now", "quorate-renew.timer"})) {
    text += "quorate-renew.timer is running, and keeps them fresh\n";
  } else {
    return command_error(
        {started.error().code,
         "the timer's home is ready, but the timer is not running: " + started.error().message},
        "on a machine without systemd, --no-start prints the commands for cron");
  }
  console.result(text, {{"home", home.string()},
                        {"folder", arguments.to.string()},
                        {"started", !arguments.skips_start}});
  return Exit::done;
}

// The command under `quorate setup` that has a file of its own.
void add_setup_timer(CLI::App& setup, Chosen& chosen) {
  CLI::App& command = add_command(
      setup, "timer", "Start renewing the revocation list, the KRL and the CRLs on this machine",
      "  sudo -u quorate-client quorate join timer --timer --home /var/lib/quorate-client\n"
      "  sudo quorate setup timer --from corp-public\n"
      "  Here --home is the timer's, and its default is /var/lib/quorate-client.");
  auto& arguments = bind_command(command, chosen, run_setup_timer, Nodes::contacted);
  add_path(command,
           {"--from", "a link, a roster, or the folder that `quorate setup roots` wrote", "ROSTER"},
           arguments.from);
  add_path(command, {"--to", "the trust folder to publish in", "DIR"}, Need::optional,
           arguments.to);
  add_flag(command, {"--no-start", "renew once, and do not start quorate-renew.timer"},
           arguments.skips_start);
}

}  // namespace

void add_setup(CLI::App& program, Chosen& chosen) {
  CLI::App& setup = add_group(program, "setup", "Put a new quorum into service",
                              "  quorate setup quorum --help\n"
                              "  quorate setup tls\n"
                              "  quorate setup alerts");
  add_setup_quorum(setup, chosen);
  add_setup_tls(setup, chosen);
  add_setup_logins(setup, chosen);
  add_setup_acme(setup, chosen);
  add_setup_alerts(setup, chosen);
  add_setup_roots(setup, chosen);
  add_setup_timer(setup, chosen);
}

}  // namespace quorate::cli
