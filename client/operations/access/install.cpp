// `quorate access --install`: the lines for git's and ssh's configuration.

#include "client/operations/access/access.h"

#include "client/operations/dev/process.h"
#include "client/operations/join/join.h"
#include "client/operations/login/known_hosts.h"
#include "platform/text/display.h"
#include "platform/text/settings.h"

namespace quorate::operations {
namespace {

// The empty helper comes first, or git would save the token with the person's other helpers.
CommandResult<Done> install_for_git(const AccessTarget& target, const std::string& command,
                                    const Observer& observer) {
  const std::string key = "credential." + target.site.url + ".helper";
  QUORATE_CHECK(dev::run("git", {"config", "--global", "--replace-all", key, ""}));
  QUORATE_CHECK(dev::run("git", {"config", "--global", "--add", key, "!" + command + " --git"}));
  observer.note("set " + key + " in git's global configuration");
  return Done{};
}

// Without `final`, an alias further down would be missed. There is no token such as %r, through
// which a git URL could add arguments.
CommandResult<Done> install_for_ssh(const AccessTarget& target, const std::string& command,
                                    const Path& key, const Observer& observer) {
  if ((command + key.string()).find_first_of("%\"\\$\r\n") != std::string::npos)
    return usage("ssh would misread a path with a quote, a backslash, % or $: " + display(command) +
                     " or " + display(key),
                 "move the program, home or key to a path without those characters");
  QUORATE_TRY(const Path usual_key, usual_ssh_key());
  const Path file = usual_key.parent_path() / "config";
  std::string block = "\nMatch final host " + target.site.host + " exec \"" + command + "\"\n";
  if (key != usual_key) block += "  IdentityFile \"" + key.string() + "\"\n";
  if (home::read_file(file, settings::file_limit).value_or("").find(block) != std::string::npos)
    return Done{};
  return append_to_ssh_file({file, block + "Match all\n"}, observer);
}

}  // namespace

CommandResult<Done> install_access(const ClientOptions& options, const Observer& observer,
                                   const AccessTarget& target, const Path& program) {
  QUORATE_TRY(const home::Home home,
              home::Home::locate(options.home, home::Environment::of_process()));
  QUORATE_TRY(const Path key, home.requester_key({}));
  std::error_code ignored;
  const std::string command = shell_argument(program) + " access " + shell_argument(target.url()) +
                              " --home " +
                              shell_argument(std::filesystem::absolute(home.folder(), ignored));
  return target.site.is_ssh()
             ? install_for_ssh(target, command, std::filesystem::absolute(key, ignored), observer)
             : install_for_git(target, command, observer);
}

}  // namespace quorate::operations
