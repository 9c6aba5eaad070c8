#include "client/cli/setup/setup.h"

#include <algorithm>

#include "client/cli/base/signing.h"
#include "client/cli/root/format_root.h"
#include "client/cli/root/root.h"
#include "client/operations/roots/dealer.h"
#include "client/operations/setup/alerts.h"
#include "client/operations/setup/usual_roots.h"
#include "crypto/base/hex.h"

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
  text += "\nNext, as root on the timer's machine:\n  quorate setup timer --from " +
          done.folder.string() + "\n";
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
  if (arguments.waits) params.patience = Patience::until_expired;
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
  for (const ScrapeTarget& one : done.targets) {
    text += padded(one.node, 12) + " http://" + one.address + "/metrics\n";
    targets.push_back({{"node", one.node}, {"address", one.address}});
  }
  Json files = Json::array();
  for (const Path& file : done.files) {
    text += "wrote " + file.string() + "\n";
    files.push_back(file.string());
  }
  text +=
      "Alerts reach people only through an Alertmanager with a receiver.\nA new prometheus.yml "
      "looks for it at " +
      params.alertmanager + ": " + manual_page("docs/run/deliver-alerts.md") + "\n";
  text += done.needs_merge
              ? "prometheus.yml is yours, and was kept. Next: merge " + done.files.back().string() +
                    " into it, or replace it with --force; then reload Prometheus\n"
              : "Next: reload Prometheus\n";
  console.result(text, {{"files", files}, {"targets", targets}, {"merge", done.needs_merge}});
  return Exit::done;
}

void add_setup_roots(CLI::App& setup, Chosen& chosen) {
  CLI::App& command =
      add_command(setup, "roots", "Create the usual roots for SSH, TLS, releases and revocation",
                  "  quorate setup roots --domain corp.example --wait\n"
                  "  Meanwhile each operator runs: quorate-node accept DIR --all --key KEY");
  auto& arguments = bind_command(command, chosen, run_setup_roots, Nodes::asked, usual_timeout_s);
  add_text(
      command,
      {"--domain", "the servers' domain, as in `quorate-node init --usual-profiles`", "DOMAIN"},
      Need::required, arguments.domain);
  add_number(command, {"--threshold", "how many nodes must sign (default: a majority)", "T"},
             arguments.threshold, {2, 64});
  add_list(command, {"--members", "the nodes that get shares (default: the roster's)", "A,B,..."},
           Need::optional, arguments.members);
  add_list(command,
           {"--without", "roots to leave out: ssh-users, ssh-hosts, releases or tls", "A,B,..."},
           Need::optional, arguments.without);
  add_text(command, {"--subject", "tls: its name (default: made of the quorum's)", "DN"},
           Need::optional, arguments.terms.subject);
  add_list(command,
           {"--scope", "tls: more domains and networks that it may certify; can't be changed later",
            "A,B,..."},
           Need::optional, arguments.terms.scope);
  add_text(command, {"--crl", "tls: the http:// address that will serve tls.crl.der", "URL"},
           Need::optional, arguments.terms.crl);
  add_text(command, {"--algorithm", "tls: the size of its key", "A"}, Need::optional,
           arguments.algorithm, {"rsa-2048", "rsa-3072", "rsa-4096"});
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
  auto& params = bind_command(command, chosen, run_setup_alerts, Nodes::asked);
  add_places(command, {"CARD", "the nodes' cards (default: ask the nodes of the roster)"},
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

}  // namespace

void add_setup(CLI::App& program, Chosen& chosen) {
  CLI::App& setup = add_group(program, "setup", "Take a new quorum into service",
                              "  quorate setup roots --domain corp.example --wait\n"
                              "  sudo quorate setup timer --from acme-public\n"
                              "  quorate setup alerts");
  add_setup_roots(setup, chosen);
  add_setup_timer(setup, chosen);
  add_setup_alerts(setup, chosen);
}

}  // namespace quorate::cli
