// `quorate access`: a token for a site behind a gateway, and the same as a helper of git and ssh.

#include "client/operations/access/access.h"

#include "client/cli/commands.h"
#include "platform/os/this_process.h"
#include "proto/statement/statement.h"

namespace quorate::cli {
namespace {

struct AccessArguments {
  std::string url;
  bool installs = false;
  std::string git_action;
};

CommandResult<Exit> run_access(const AccessArguments& arguments, const Common& common,
                               const Console& console) {
  QUORATE_TRY(const AccessTarget target, AccessTarget::parse(arguments.url));
  const bool is_for_git = !arguments.git_action.empty();
  if (is_for_git && arguments.git_action != "get") return Exit::done;
  CommandResult<Access> access = get_access(common, console, target);
  if (!access) {
    if (is_for_git) console.part_of_result("quit=1\n");  // or git would ask for a password
    return Unexpected(std::move(access).error());
  }
  Json json = {{"site", target.site.url}, {"expires", access->expires_s}};
  if (arguments.installs) {
    QUORATE_CHECK(install_access(common, console, target, os::own_program()));
    console.result(std::string(target.site.is_ssh() ? "ssh" : "git") + " now gets access to " +
                       target.url() + " by itself.\n",
                   json);
  } else if (target.site.is_ssh()) {
    console.result("The gateway admits " + target.url() + " until " +
                       statement::utc(access->expires_s) + ".\n",
                   json);
  } else {
    json["token"] = access->token;
    console.result((is_for_git ? "username=quorate\npassword=" : "") + access->token + "\n", json);
  }
  return Exit::done;
}

}  // namespace

void add_access(CLI::App& program, Chosen& chosen) {
  CLI::App& command =
      add_command(program, "access", "Get past a site's gateway with curl, git or ssh",
                  "  quorate access https://git.example.com\n"
                  "  quorate access https://git.example.com --install\n"
                  "  quorate access ssh://ann@bastion.example.com --install",
                  "Contacts each of your quorums that knows the site. For https it prints a bearer "
                  "token, valid only for that site, for up to an hour.");
  auto& arguments = bind_command(command, chosen, run_access, Nodes::of_quorums);
  add_text(command, {"URL", "https://HOST, or ssh://ACCOUNT@HOST"}, Need::required, arguments.url);
  add_flag(command, {"--install", "configure git or ssh to run this automatically"},
           arguments.installs);
  add_text(command, {"--git", "act as git's credential helper", "ACTION"}, Need::optional,
           arguments.git_action);
}

}  // namespace quorate::cli
