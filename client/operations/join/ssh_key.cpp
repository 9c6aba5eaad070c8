// usual_ssh_key() and make_missing_key().

#include <sys/wait.h>

#include <system_error>

#include "client/operations/join/join.h"
#include "platform/os/spawning.h"

namespace quorate::operations {

CommandResult<Path> usual_ssh_key() {
  const std::optional<std::string> user = home::Environment::of_process().home;
  if (!user) return usage("$HOME is not set, so there is no ~/.ssh", "name a key with --key");
  return Path(*user) / ".ssh" / "id_ed25519";
}

CommandResult<bool> make_missing_key(const Path& key, const std::string& comment,
                                     bool may_ask_passphrase) {
  const std::string file = key.string();
  if (home::is_there(file + ".pub")) return false;
  std::error_code ignored;
  if (std::filesystem::exists(std::filesystem::symlink_status(key, ignored))) {
    return usage(file + " has no public key beside it, in " + file + ".pub",
                 "if it is an SSH key, `ssh-keygen -y -f KEY >KEY.pub` writes that file");
  }
  QUORATE_CHECK(home::make_folder(key.parent_path()));

  std::vector<std::string> words = {"ssh-keygen", "-q", "-t", "ed25519", "-C", comment, "-f", file};
  process::Spawning spawning;
  if (!may_ask_passphrase) {
    words.insert(words.end(), {"-N", ""});
    spawning.give_no_input();
  }
  pid_t child = 0;
  if (const int error = spawning.run(std::move(words), child); error != 0) {
    return command_error(Error{Code::tool_failed,
                               "can't start ssh-keygen: " + std::generic_category().message(error)},
                         "install OpenSSH's client");
  }
  const std::optional<int> status = process::wait_for(child);
  if (status && WIFEXITED(*status) && WEXITSTATUS(*status) == 0) return true;
  return command_error(Error{Code::tool_failed, "ssh-keygen did not make the key " + file},
                       "name another file with --key");
}

}  // namespace quorate::operations
