#include "client/cli/run.h"

#include <sodium/core.h>
#include <algorithm>
#include <csignal>
#include <exception>
#include <iostream>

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
#include "platform/command_line/parse.h"
#include "platform/process/heap.h"
#include "version.h"

namespace quorate::cli {
namespace {

void add_commands(CLI::App& program, Chosen& chosen) {
  program.set_version_flag("--version", std::string(version));
  program.require_subcommand(1);
  program.footer(
      "Example:\n"
      "  quorate dev up                       start a test quorum on this machine\n"
      "  quorate sign --help                  every command ends its help with an example\n"
      "\n"
      "Exit codes: 0 done; 1 refused, or does not verify; 2 usage or configuration;\n"
      "3 too few nodes; 70 internal error.");
  add_join(program, chosen);
  add_login(program, chosen);
  add_defaults(program, chosen);
  add_roster(program, chosen);
  add_status(program, chosen);
  add_doctor(program, chosen);
  add_setup(program, chosen);
  add_root(program, chosen);
  add_dealer(program, chosen);
  add_sign(program, chosen);
  add_ssh_cert(program, chosen);
  add_x509_cert(program, chosen);
  add_certs(program, chosen);
  add_acme(program, chosen);
  add_agent(program, chosen);
  add_request(program, chosen);
  add_approve(program, chosen);
  add_audit(program, chosen);
  add_blame(program, chosen);
  add_attest(program, chosen);
  add_verification(program, chosen);
  add_policy_lint(program, chosen);
  add_introduce(program, chosen);
  add_revoke(program, chosen);
  add_krl(program, chosen);
  add_trust(program, chosen);
  add_dev(program, chosen);
}

// --json counts even on a command line that does not parse.
Style style_of(int argc, const char* const* argv) {
  const bool wants_json = std::find(argv, argv + argc, std::string_view("--json")) != argv + argc;
  return wants_json ? Style::json : Style::text;
}

int run_command(int argc, const char* const* argv) {
  CLI::App program("Signatures that no single machine can make.", "quorate");
  Chosen chosen;
  add_commands(program, chosen);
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
