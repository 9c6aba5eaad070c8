#include "client/cli/run.h"

#include <sodium/core.h>
#include <algorithm>
#include <csignal>
#include <exception>
#include <iostream>
#include <string_view>

#include <CLI/CLI.hpp>

#include "client/cli/arguments.h"
#include "client/cli/commands.h"
#include "platform/cli/command.h"
#include "platform/cli/parse.h"
#include "platform/os/heap.h"
#include "version.h"

namespace quorate::cli {
namespace {

struct TopCommand {
  std::string_view name;
  void (*add)(CLI::App& program, Chosen& chosen);
  const char* group;
};

constexpr const char* everyday = "Everyday";
constexpr const char* setting_up = "Setting up";
constexpr const char* administering = "Administering";
constexpr const char* gateways = "Gateways";

// In the order of the help.
constexpr TopCommand top_commands[] = {
    {"login", add_login, everyday},         {"ssh-cert", add_ssh_cert, everyday},
    {"x509-cert", add_x509_cert, everyday}, {"sign", add_sign, everyday},
    {"request", add_request, everyday},     {"approve", add_approve, everyday},
    {"agent", add_agent, everyday},         {"kube-credential", add_kube_credential, everyday},
    {"status", add_status, everyday},       {"doctor", add_doctor, everyday},
    {"dev", add_dev, setting_up},           {"join", add_join, setting_up},
    {"enroll", add_enroll, setting_up},     {"setup", add_setup, setting_up},
    {"defaults", add_defaults, setting_up}, {"roster", add_roster, setting_up},
    {"acme", add_acme, setting_up},         {"admit", add_admit, administering},
    {"invite", add_invite, administering},  {"dismiss", add_dismiss, administering},
    {"people", add_people, administering},  {"link", add_link, administering},
    {"policy", add_policy, administering},  {"revoke", add_revoke, administering},
    {"certs", add_certs, administering},    {"root", add_root, administering},
    {"audit", add_audit, administering},    {"krl", add_krl, administering},
    {"dealer", add_dealer, administering},  {"access", add_access, gateways},
    {"attest", add_attest, gateways},       {"verify", add_verification, gateways},

    {"trust", add_trust, gateways},         {"introduce", add_introduce, rarely_needed},
    {"blame", add_blame, rarely_needed},
};

// Declaring the options of every command takes longer than most commands run. So a line that begins
// with a command gets only that one, and any other line gets all: for help, completion and
// mistakes.
void add_commands(CLI::App& program, Chosen& chosen, std::string_view first_argument) {
  program.set_version_flag("--version", std::string(version_and_commit()));
  program.require_subcommand(1);
  program.footer(
      "Example:\n"
      "  quorate dev up                       start a test quorum on this machine\n"
      "  quorate sign --help                  every command ends its help with an example\n"
      "\n"
      "Results go to standard output, and all else to standard error. As a file's name, - is "
      "standard input or output.\n"
      "\n"
      "Exit codes:\n"
      "  0   the whole job was done\n"
      "  1   the nodes refused or are out of order, approvals are missing, or something does not "
      "verify\n"
      "  2   a mistake in the command line or a file, a missing tool, or a result that can't be "
      "written\n"
      "  3   too few nodes answered in time\n"
      "  70  an internal error");
  const auto* const named = std::ranges::find(top_commands, first_argument, &TopCommand::name);
  for (const TopCommand& command : top_commands) {
    if (named != std::end(top_commands) && named != &command) continue;
    const std::size_t before = program.get_subcommands({}).size();
    command.add(program, chosen);
    const std::vector<CLI::App*> all = program.get_subcommands({});
    for (std::size_t i = before; i < all.size(); ++i) all[i]->group(command.group);
  }
  set_group(program, rarely_needed,
            {"nonce", "audience", "--rude", "--seed", "--record", "--leave-behind"});
}

// --json counts even on a command line that does not parse.
Style style_of(int argc, const char* const* argv) {
  const bool wants_json = std::find(argv, argv + argc, std::string_view("--json")) != argv + argc;
  return wants_json ? Style::json : Style::text;
}

int run_command(int argc, const char* const* argv) {
  CLI::App program("Signatures that no single machine can make.", "quorate");
  Chosen chosen;
  add_commands(program, chosen, argc > 1 ? argv[1] : "");
  if (const auto ended = cli::parse(program, argc, argv)) {
    if (ended->mistake.empty()) return ended->exit;
    const Console console(style_of(argc, argv), ShowProgress::automatic);
    console.failed(usage(ended->mistake, ended->next).value());
    return ended->exit;
  }
  Common common = chosen.common ? *chosen.common : Common{};
  common.hands_verdicts_on = common.wants_json;  // in the field `signed`
  const Console console(common.wants_json ? Style::json : Style::text,
                        common.wants_progress ? ShowProgress::always : ShowProgress::automatic);
  const CommandResult<Exit> outcome = chosen.run(common, console);
  if (outcome) return static_cast<int>(*outcome);
  console.failed(outcome.error());
  return static_cast<int>(outcome.error().exit);
}

}  // namespace

int run(int argc, const char* const* argv) {
  if (std::signal(SIGPIPE, SIG_IGN) == SIG_ERR || sodium_init() < 0) {
    std::cerr << "quorate: can't get random numbers from the operating system\n";
    return static_cast<int>(Exit::internal);
  }
  keep_freed_memory();  // a pull frees thousands of texts with each page
  try {
    return run_command(argc, argv);
  } catch (const std::exception& unexpected) {
    std::cerr << "quorate: internal error: " << unexpected.what() << "\n"
              << "  next: this is a bug in quorate: please report it\n";
    return static_cast<int>(Exit::internal);
  }
}

}  // namespace quorate::cli
