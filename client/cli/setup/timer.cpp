// quorate setup timer.

#include <grp.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>

#include "client/cli/setup/setup.h"
#include "client/operations/dev/process.h"
#include "client/operations/setup/renewal.h"
#include "platform/os/spawning.h"

namespace quorate::cli {
namespace {

// As deploy/systemd/quorate-renew.service has them.
constexpr std::string_view unit_home = "/var/lib/quorate-client";
constexpr std::string_view unit_folder = "/var/lib/quorate-trust";

struct TimerArguments {
  std::optional<Path> from;
  Path to = unit_folder;
  bool skips_start = false;
};

// Root must neither leave files of its own in that home, nor believe what it finds there. So a child
// does the work as the home's owner, and reports its failure itself.
CommandResult<Exit> as_owner_of(const Path& home, const Console& console,
                                const std::function<CommandResult<Done>()>& work) {
  struct stat folder {};
  if (::geteuid() != 0 || ::stat(home.c_str(), &folder) != 0 || folder.st_uid == 0) {
    QUORATE_CHECK(work());
    return Exit::done;
  }
  const pid_t child = ::fork();
  if (child == 0) {
    const bool is_owner = ::setgroups(0, nullptr) == 0 && ::setgid(folder.st_gid) == 0 &&
                          ::setuid(folder.st_uid) == 0;
    const CommandResult<Done> done =
        is_owner ? work() : command_error({Code::io, "can't become the owner of " + home.string()});
    if (!done) console.failed(done.error());
    std::_Exit(static_cast<int>(done ? Exit::done : done.error().exit));
  }
  const std::optional<int> status = child < 0 ? std::nullopt : process::wait_for(child);
  if (status && WIFEXITED(*status)) return static_cast<Exit>(WEXITSTATUS(*status));
  return command_error({Code::internal, "the process for the timer's home did not end by itself"});
}

CommandResult<Exit> run_setup_timer(const TimerArguments& arguments, const Common& common,
                                    const Console& console) {
  ClientOptions options = static_cast<const ClientOptions&>(common);
  const Path home = options.home.value_or(Path(unit_home));
  options.home = home;
  const auto is_same = [](const Path& one, const Path& other) {
    return (one / "").lexically_normal() == other / "";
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

  std::string text = "the newest bundle and lists are in " + arguments.to.string() + "\n";
  if (arguments.skips_start) {
    const std::string places = " --home " + home.string() + " --to " + arguments.to.string() + "\n";
    text += "No timer was started. Have the home's owner run these every few minutes:\n";
    for (const char* const command : {"trust update", "revoke --renew", "krl make --renew"})
      text += "  quorate " + (command + places);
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

}  // namespace

void add_setup_timer(CLI::App& setup, Chosen& chosen) {
  CLI::App& command = add_command(
      setup, "timer", "Start renewing the revocation list, the KRL and the CRLs on this machine",
      "  sudo -u quorate-client quorate join timer --timer --home /var/lib/quorate-client\n"
      "  sudo quorate setup timer --from acme-public\n"
      "  Here --home is the timer's, and its default is /var/lib/quorate-client.");
  auto& arguments = bind_command(command, chosen, run_setup_timer, Nodes::asked);
  add_path(command,
           {"--from", "a roster, or the folder that `quorate setup roots` wrote", "ROSTER"},
           arguments.from);
  add_path(command, {"--to", "the trust folder to publish in", "DIR"}, Need::optional,
           arguments.to);
  add_flag(command, {"--no-start", "renew once, and do not start quorate-renew.timer"},
           arguments.skips_start);
}

}  // namespace quorate::cli
