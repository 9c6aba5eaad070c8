// quorate-gateway: lets somebody in when k of m independent roots vouch for it. See --help.

#include <unistd.h>
#include <cstdio>
#include <filesystem>
#include <string>
#include <string_view>
#include <utility>

#include <CLI/CLI.hpp>

#include "client/gateway/server/init/init.h"
#include "client/gateway/server/run.h"
#include "client/gateway/server/sshd.h"
#include "platform/cli/parse.h"
#include "platform/text/strings.h"
#include "version.h"

namespace {

using quorate::Code;
using quorate::gateway::SshdQuestion;

constexpr int exit_refused = 1;
using quorate::cli::exit_internal;
using quorate::cli::exit_try_again;
using quorate::cli::exit_usage;
// sshd waits for as long as we take; a signal then ends us, and nobody gets in.
constexpr unsigned sshd_timeout_s = 5;

void complain(const std::string& message) { quorate::cli::complain("quorate-gateway", message); }

int report(const quorate::Error& error) {
  complain(error.message);
  // A disk, or a place that somebody else listens on: no file that a person must mend. The service
  // tries again, or whoever took the place in our absence would have kept us out for good.
  if (error.code == Code::io) return exit_try_again;
  return error.code == Code::internal ? exit_internal : exit_usage;
}

int answer_sshd(const SshdQuestion& question) {
  ::alarm(sshd_timeout_s);
  const auto lines = quorate::gateway::principals(question);
  if (!lines) {
    complain(lines.error().message);
    return exit_refused;
  }
  return std::fputs(lines->c_str(), stdout) < 0 || std::fflush(stdout) != 0 ? exit_refused : 0;
}

struct CheckOptions {
  std::filesystem::path config;  // may be empty where sshd is asked
  bool queries_sshd = false;
  quorate::gateway::SshdCheckParams sshd;
};

void add_check(CLI::App& app, CheckOptions& options) {
  CLI::App* command =
      app.add_subcommand("check", "Check the configuration, and say what it allows");
  command->add_option("CONFIG", options.config, "gateway.toml");
  CLI::Option* sshd = command->add_flag(
      "--sshd", options.queries_sshd,
      "Say who can log in to this machine without the gateway, and how to stop that");
  command
      ->add_option("-f", options.sshd.file,
                   "Read this sshd configuration instead of the default one")
      ->type_name("FILE")
      ->needs(sshd);
  command
      ->add_option("-C", options.sshd.connections,
                   "For one connection, as `Match` sees it: user=NAME,host=NAME,addr=ADDRESS")
      ->type_name("SPEC")
      ->allow_extra_args(false)
      ->needs(sshd);
  command->callback([&options] {
    if (options.config.empty() && !options.queries_sshd) throw CLI::RequiredError("CONFIG");
  });
  command->footer(
      "With --sshd it exits with 1 if somebody can log in without the gateway.\n"
      "Examples:\n"
      "  quorate-gateway check /etc/quorate/gateway.toml\n"
      "  sudo quorate-gateway check --sshd -C user=alice,host=desk.example.com,addr=192.0.2.7");
}

int answer_check(CheckOptions options) {
  std::string output;
  bool is_closed = true;
  if (!options.config.empty()) {
    const auto checked = quorate::gateway::check(options.config);
    if (!checked) return report(checked.error());
    output = *checked + (options.queries_sshd ? "\n" : "");
  }
  if (options.queries_sshd) {
    if (!options.config.empty()) {
      auto socket = quorate::gateway::socket_of(options.config);
      if (!socket) return report(socket.error());
      options.sshd.socket = *std::move(socket);
    }
    const auto checked = quorate::gateway::check_sshd(options.sshd);
    if (!checked) return report(checked.error());
    output += checked->report_text;
    is_closed = checked->is_closed;
  }
  static_cast<void>(std::fputs(output.c_str(), stdout));
  return quorate::cli::exit_after_output("quorate-gateway", is_closed ? 0 : exit_refused);
}

void add_init(CLI::App& app, quorate::gateway::InitOptions& options) {
  CLI::App* command =
      app.add_subcommand("init", "Set the gateway up for a site, or add a site or a quorum");
  const auto add = [&](const char* flag, auto& value, const char* type, const char* help) {
    return command->add_option(flag, value, help)->type_name(type);
  };
  quorate::gateway::Setup& typed = options.typed;
  add("--from", options.from, "QUORUM", "The quorum: its link, its roster, or its public folder");
  add("--proxy", typed.proxy, "NAME", "The proxy to write a file for")
      ->check(CLI::IsMember(quorate::gateway::proxy_names()));
  CLI::Option* site = add("--site", options.site, "URL",
                          "What to protect: https://HOST, or ssh://HOST for this machine's sshd");
  add("--app", options.site_setup.app, "HOST:PORT", "Where that site's application listens")
      ->needs(site);
  CLI::Option* certificate =
      add("--tls-cert", options.site_setup.tls_certificate, "PEM",
          "The site's certificate (default: /etc/ssl/certs/HOST.pem; Caddy gets its own)");
  certificate->needs(site)->needs(add("--tls-key", options.site_setup.tls_key, "PEM",
                                      "Its key (default: /etc/ssl/private/HOST.key)")
                                      ->needs(certificate));
  add("--group", typed.group, "NAME", "The quorum's group whose members may use `quorate access`");
  add("--issuer", typed.issuer_url, "URL", "The identity provider at which browsers log in");
  add("--client-id", typed.client_id, "ID", "A client there that only this gateway uses");
  add("--secret-file", options.secret_file, "FILE", "That client's secret; - is standard input");
  add("--claim", typed.claims, "NAME=VALUE", "Who may log in; any one of several is enough");
  add("--email-domain", typed.email_domains, "DOMAIN",
      "Your domain, so that revoking ann also revokes ann@DOMAIN");
  add("--scope", typed.scopes, "NAME", "A further scope; Dex and Okta need groups");
  add("--name", typed.name, "NAME", "The gateway's name (default: wiki-gw for wiki.example.com)");
  add("--add-quorum", options.added_quorum, "QUORUM", "Another quorum that must vouch as well");
  add("--remove-site", options.removed_site, "URL", "Stop serving this site");
  add("--prefix", options.prefix, "DIR",
      "Write below this folder, and leave users and services alone");
  command->add_flag("--no-wait", options.skips_waiting,
                    "Exit with 1 if the card is not admitted yet");
  command->footer(
      "Writes a card, and waits until the operators have admitted it. Later runs need only what is "
      "new;\n"
      "the group and the login are for all sites. A gateway that runs is restarted.\n"
      "Examples:\n"
      "  quorate-gateway init --from corp-public --proxy nginx --group engineers \\\n"
      "    --site https://git.example.com --app 127.0.0.1:3000\n"
      "  quorate-gateway init --add-quorum us-public");
}

int answer_init(const quorate::gateway::InitOptions& options) {
  const auto done = quorate::gateway::init(options, [](const std::string& line) {
    static_cast<void>(std::puts(quorate::printable_lines(line).c_str()));
    static_cast<void>(std::fflush(stdout));
  });
  if (done) return quorate::cli::exit_after_output("quorate-gateway", 0);
  complain(done.error().what + (done.error().next.empty() ? "" : "; " + done.error().next));
  return static_cast<int>(done.error().exit);
}

void add_sshd(CLI::App& app, SshdQuestion& question) {
  CLI::App* command = app.add_subcommand(
      "sshd-principals", "For sshd: ask the gateway whether a certificate may log in");
  command->add_option("SOCKET", question.socket, "The gateway's socket, as gateway.toml names it")
      ->required();
  command->add_option("USER", question.user, "%u")->required();
  command->add_option("TYPE", question.type, "%t")->required();
  command->add_option("CERTIFICATE", question.certificate, "%k")->required();
  command->footer(
      "In sshd_config:\n"
      "  AuthorizedPrincipalsCommand /usr/bin/quorate-gateway sshd-principals "
      "/run/quorate-gateway/socket %u %t %k\n"
      "  AuthorizedPrincipalsCommandUser quorate-sshd");
}

int quorate_gateway(int argc, char** argv) {
  CLI::App app("Lets somebody in only when k of m independent roots vouch for the same person.",
               "quorate-gateway");
  app.set_version_flag("--version", std::string(quorate::version_and_commit()));
  app.require_subcommand(1);
  quorate::gateway::RunOptions options;
  bool is_restored = false;
  SshdQuestion question;
  quorate::gateway::InitOptions setup;
  add_init(app, setup);
  CLI::App* run = app.add_subcommand("run", "Serve in the foreground; log to standard error");
  run->add_option("CONFIG", options.config, "gateway.toml")->required();
  run->add_flag("--restored", is_restored,
                "The gateway's database came from a backup: refuse attestations that may have been "
                "used since, and end browsers' sessions");
  run->footer(
      "Stops cleanly on SIGTERM. SIGHUP reads the policy, bundles and revocation lists at once.\n"
      "Example:\n  quorate-gateway run /etc/quorate/gateway.toml");
  CheckOptions checked;
  add_check(app, checked);
  add_sshd(app, question);
  if (const auto exit = quorate::cli::parse_or_explain(app, argc, argv)) return *exit;
  if (app.got_subcommand("sshd-principals")) return answer_sshd(question);
  if (app.got_subcommand("init")) return answer_init(setup);
  if (app.got_subcommand("check")) return answer_check(std::move(checked));
  if (is_restored) options.restored = quorate::gateway::Restored::yes;
  const auto done = quorate::gateway::run(options);
  return done ? 0 : report(done.error());
}

}  // namespace

int main(int argc, char** argv) {
  // Before anything is set up: sshd asks several times for one login.
  if (argc == 6 && std::string_view(argv[1]) == "sshd-principals")
    return answer_sshd({argv[2], argv[3], argv[4], argv[5]});
  return quorate::cli::run_program("quorate-gateway", quorate_gateway, argc, argv);
}
