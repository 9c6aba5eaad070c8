// The command line of quorate-prober, and its life from the start to a signal.

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <string>

#include <unistd.h>
#include <CLI/CLI.hpp>

#include "node/prober/probes.h"
#include "node/prober/server.h"
#include "platform/cli/parse.h"
#include "platform/net/systemd.h"
#include "platform/net/unix_socket.h"
#include "platform/text/strings.h"
#include "version.h"

namespace {

using quorate::cli::exit_internal;
using quorate::cli::exit_usage;

int report(const std::string& message, int exit) {
  quorate::cli::complain("quorate-prober", message);
  return exit;
}

int run(const std::string& path, unsigned mode) {
  // Every thread inherits the mask, so only sigwait() sees these.
  sigset_t stopping;
  sigemptyset(&stopping);
  sigaddset(&stopping, SIGTERM);
  sigaddset(&stopping, SIGINT);
  pthread_sigmask(SIG_BLOCK, &stopping, nullptr);
  static_cast<void>(std::signal(SIGPIPE, SIG_IGN));

  const auto socket =
      path.empty() ? quorate::prober::inherited_socket() : quorate::net::listen_at(path, mode);
  if (!socket) return report(socket.error().message, exit_usage);
  if (const auto serving = quorate::prober::serve(socket->number()); !serving)
    return report(serving.error().message, exit_internal);
  std::printf("quorate-prober is ready on %s\n", path.empty() ? "systemd's socket" : path.c_str());
  static_cast<void>(std::fflush(stdout));
  quorate::notify_systemd("READY=1");

  int signal = 0;
  sigwait(&stopping, &signal);
  if (!path.empty()) unlink(path.c_str());
  // There is nothing to save, and exit() would take the libraries away from under running probes.
  std::_Exit(0);
}

int quorate_prober(int argc, char** argv) {
  CLI::App app(
      "Speaks DNS, HTTP and TLS to the hosts that a Quorate node validates for ACME, so that the "
      "process with the shares does not.",
      "quorate-prober");
  app.set_version_flag("--version", std::string(quorate::version_and_commit()));
  std::string path;
  std::string mode = "0600";
  CLI::Option* const socket =
      app.add_option("--socket", path,
                     "The Unix socket to listen on; by default the one that systemd hands over")
          ->type_name("PATH");
  app.add_option("--mode", mode,
                 "Who may connect to that socket: this user (0600), or its group too (0660)")
      ->type_name("MODE")
      ->capture_default_str()
      ->check(CLI::IsMember({"0600", "0660"}))
      ->needs(socket);
  app.footer(
      "It has no settings and no files: each probe carries what it needs. Whoever can open the\n"
      "socket can make it connect anywhere, so allow only the node. SIGTERM stops it.\n"
      "Example:\n"
      "  quorate-prober --socket /run/quorate-prober/alpha.sock");
  if (const auto exit = quorate::cli::parse_or_explain(app, argc, argv)) return *exit;
  return run(path, quorate::whole_number<unsigned>(mode, 8).value_or(0600));
}

}  // namespace

int main(int argc, char** argv) {
  return quorate::cli::run_program("quorate-prober", quorate_prober, argc, argv);
}
