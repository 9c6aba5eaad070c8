#include "client/cli/run.h"

#include <sodium/core.h>
#include <algorithm>
#include <csignal>
#include <exception>
#include <iostream>
#include <string_view>

#include <CLI/CLI.hpp>

#include "client/cli/acme/acme.h"
#include "client/cli/agent/agent.h"
#include "client/cli/attest/attest.h"
#include "client/cli/audit/audit.h"
#include "client/cli/base/arguments.h"
#include "client/cli/certs/certs.h"
#include "client/cli/dev/dev.h"
#include "client/cli/doctor/doctor.h"
#include "client/cli/join/join.h"
#include "client/cli/login/login.h"
#include "client/cli/request/request.h"
#include "client/cli/revoke/revoke.h"
#include "client/cli/root/root.h"
#include "client/cli/setup/setup.h"
#include "client/cli/sign/sign.h"
#include "client/cli/ssh_cert/ssh_cert.h"
#include "client/cli/status/status.h"
#include "client/cli/trust/trust.h"
#include "client/cli/x509_cert/x509_cert.h"
#include "platform/cli/parse.h"
#include "platform/os/heap.h"
#include "version.h"

namespace quorate::cli {
namespace {

struct TopCommand {
  std::string_view name;
  void (*add)(CLI::App& program, Chosen& chosen);
};

// In the order of the help.
constexpr TopCommand top_commands[] = {
    {"join", add_join},
    {"login", add_login},
    {"defaults", add_defaults},
    {"roster", add_roster},
    {"status", add_status},
    {"doctor", add_doctor},
    {"setup", add_setup},
    {"root", add_root},
    {"dealer", add_dealer},
    {"sign", add_sign},
    {"ssh-cert", add_ssh_cert},
    {"x509-cert", add_x509_cert},
    {"certs", add_certs},
    {"acme", add_acme},
    {"agent", add_agent},
    {"request", add_request},
    {"approve", add_approve},
    {"audit", add_audit},
    {"blame", add_blame},
    {"attest", add_attest},
    {"verify", add_verification},
    {"policy", add_policy_lint},
    {"introduce", add_introduce},
    {"revoke", add_revoke},
    {"krl", add_krl},
    {"trust", add_trust},
    {"dev", add_dev},
};

// Declaring the options of every command takes longer than most commands run. So a line that begins
// with a command gets only that one, and any other line gets all: for help, completion and mistakes.
void add_commands(CLI::App& program, Chosen& chosen, std::string_view first_word) {
  program.set_version_flag("--version", std::string(version));
  program.require_subcommand(1);
  program.footer(
      "Example:\n"
      "  quorate dev up                       start a test quorum on this machine\n"
      "  quorate sign --help                  every command ends its help with an example\n"
      "\n"
      "Exit codes: 0 done; 1 refused, or does not verify; 2 usage or configuration;\n"
      "3 too few nodes; 70 internal error.");
  const auto* const named = std::ranges::find(top_commands, first_word, &TopCommand::name);
  if (named != std::end(top_commands)) return named->add(program, chosen);
  for (const TopCommand& command : top_commands) command.add(program, chosen);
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
  if (const auto ended = command_line::parse(program, argc, argv)) {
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
