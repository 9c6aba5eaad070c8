// quorate-acme: speaks ACME to web servers, and leaves every decision to the nodes. See --help.

#include <cstdio>
#include <string>

#include <CLI/CLI.hpp>

#include "client/acme/server/commands.h"
#include "crypto/base/printable.h"
#include "platform/cli/parse.h"
#include "version.h"

namespace {

using quorate::Code;

using quorate::cli::exit_internal;
using quorate::cli::exit_try_again;
using quorate::cli::exit_usage;

void complain(const std::string& message) {
  quorate::cli::complain("quorate-acme", quorate::printable(message));
}

int print(const quorate::Result<quorate::front_end::Printed>& result, bool as_json) {
  quorate::front_end::Printed out;
  if (result) {
    out = *result;
  } else {
    complain(result.error().message);
    out.json = quorate::front_end::json_of(result.error());
    out.exit = result.error().code == Code::internal ? exit_internal : exit_usage;
  }
  static_cast<void>(std::fputs((as_json ? out.json + "\n" : out.text).c_str(), stdout));
  return quorate::cli::exit_after_output("quorate-acme", out.exit);
}

int serve(const quorate::front_end::Path& folder) {
  const quorate::Status done = quorate::front_end::run_server(folder);
  if (done) return 0;
  complain(done.error().message);
  // A disk, or a port that somebody else has: no file that a person must mend.
  if (done.error().code == Code::io) return exit_try_again;
  return done.error().code == Code::internal ? exit_internal : exit_usage;
}

CLI::App& add_command(CLI::App& app, const std::string& name, const std::string& description,
                      quorate::front_end::Path& folder) {
  CLI::App& command = *app.add_subcommand(name, description);
  command.add_option("DIR", folder, "The front end's folder")->required();
  return command;
}

void add_init(CLI::App& app, quorate::front_end::InitOptions& options) {
  CLI::App& command =
      add_command(app, "init", "Make the folder, and print what the nodes and the timer must add",
                  options.folder);
  const auto add = [&](const char* flag, auto& value, const char* type, const char* description) {
    return command.add_option(flag, value, description)->type_name(type);
  };
  add("--url", options.url, "URL", "The address that clients use, without a path")->required();
  add("--roster", options.roster, "FILE", "The quorum's link, or its roster.toml")->required();
  add("--root", options.root, "NAME", "The X.509 root that signs")->required();
  add("--listen", options.listen, "HOST:PORT",
      "Where it listens; default: [::] and the URL's port");
  add("--tls", options.tls, "MODE",
      "own: a certificate from the root (default); files: the two below; none: behind a proxy")
      ->check(CLI::IsMember({"own", "files", "none"}));
  CLI::Option* const certificate =
      add("--certificate", options.certificate, "FILE", "Its certificate and chain, in PEM");
  certificate->needs(
      add("--key", options.key, "FILE", "Its private key, in PEM")->needs(certificate));
  add("--identity", options.identity, "DOMAIN", "The CA's name in CAA and dns-persist-01 records");
  add("--metrics", options.metrics, "HOST:PORT", "A loopback address for status page and metrics");
  command.add_flag("--invitations", options.needs_invitations, "A new account needs an invitation");
  add("--name", options.name, "NAME", "Its name at the nodes; default: acme-front");
  add("--profile", options.profile, "NAME", "The nodes' profile for orders; default: acme");
  add("--dns", options.dns, "PATTERN,...", "The names that the printed profile allows")
      ->delimiter(',')
      ->allow_extra_args(false);
  command.footer(
      "It does not contact any node.\n"
      "Example:\n"
      "  quorate-acme init /var/lib/quorate-acme --url https://acme.corp.example \\\n      "
      "--roster roster.toml --root tls");
}

void add_check(CLI::App& app, quorate::front_end::CheckOptions& options) {
  CLI::App& command = add_command(
      app, "check", "Check which nodes would accept an order, and test http-01 from each",
      options.folder);
  command.add_option("NAME", options.name, "A host or an address")->required();
  command.add_option("--profile", options.profile, "A profile of acme.toml; default: the first")
      ->type_name("NAME");
  command.footer(
      "No proof is published for this test order, so proof_absent means success.\n"
      "Example:\n"
      "  quorate-acme check /var/lib/quorate-acme web.corp.example");
}

void add_invite(CLI::App& app, quorate::front_end::InviteOptions& options) {
  CLI::App& command =
      add_command(app, "invite", "Print the key id and MAC key for a new account", options.folder);
  command.add_option("NAME", options.name, "Whom it is for; the log shows it")->required();
  command.add_option("--uses", options.uses, "How many accounts it can create; default: 1")
      ->type_name("N");
  command.add_option("--for", options.period, "How long it is valid; default: 7d")
      ->type_name("PERIOD");
  command.footer(
      "Example:\n  quorate-acme invite /var/lib/quorate-acme web-team --uses 10 --for 30d");
}

int quorate_acme(int argc, char** argv) {
  CLI::App app("Gives web servers certificates by ACME. Every node checks the domain itself.",
               "quorate-acme");
  app.set_version_flag("--version", std::string(quorate::version_and_commit()));
  app.require_subcommand(1);
  app.footer(
      "Exit codes:\n"
      "  0   the whole job was done\n"
      "  1   `check` found that nodes refuse, or that too few of them reach the name\n"
      "  2   a mistake in the command line or a file, or another `run` uses the folder\n"
      "  3   too few nodes answer `check`\n"
      "  70  an internal error\n"
      "  75  the disk failed or the port is taken; the service tries again");
  quorate::front_end::InitOptions init;
  quorate::front_end::Path folder;
  quorate::front_end::CheckOptions check;
  quorate::front_end::InviteOptions invite;
  add_init(app, init);
  add_command(app, "run", "Serve in the foreground; log to standard error", folder)
      .footer(
          "Stops cleanly on SIGTERM. SIGHUP reads certificate files, roots and revocation lists at "
          "once.\nExample:\n  quorate-acme run /var/lib/quorate-acme");
  add_check(app, check);
  add_invite(app, invite);
  bool as_json = false;
  for (const char* name : {"init", "check", "invite"})
    app.get_subcommand(name)->add_flag("--json", as_json, "Print one JSON object");
  if (const auto exit = quorate::cli::parse_or_explain(app, argc, argv)) return *exit;
  if (app.got_subcommand("init")) return print(quorate::front_end::run_init(init), as_json);
  if (app.got_subcommand("check")) return print(quorate::front_end::run_check(check), as_json);
  if (app.got_subcommand("invite")) return print(quorate::front_end::run_invite(invite), as_json);
  return serve(folder);
}

}  // namespace

int main(int argc, char** argv) {
  return quorate::cli::run_program("quorate-acme", quorate_acme, argc, argv);
}
