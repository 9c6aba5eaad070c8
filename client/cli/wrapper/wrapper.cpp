#include "client/cli/wrapper/wrapper.h"

#include <sodium/core.h>
#include <unistd.h>
#include <csignal>

#include "client/cli/wrapper/signing.h"
#include "platform/text/split.h"

namespace quorate::wrapper {

namespace {

// NOLINTBEGIN(concurrency-mt-unsafe): there is one thread
std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// Takes our folder out of PATH. Else we would run ourselves again, also to sign the evidence.
void leave_path() {
  std::string rest;
  const std::string path = variable("PATH");
  for (const std::string_view folder : split(path, ':')) {
    const auto is_ours = [&](const char* name) {
      std::error_code ignored;
      return equivalent(cli::Path(folder) / name, "/proc/self/exe", ignored);
    };
    if (!folder.empty() && !is_ours("gpg") && !is_ours("ssh-keygen"))
      rest.append(":").append(folder);
  }
  ::setenv("PATH", rest.empty() ? "/usr/bin:/bin" : &rest[1], 1);
}
// NOLINTEND(concurrency-mt-unsafe)

cli::CommandResult<bool> sign_if_for_root(const std::string& name,
                                          const std::vector<std::string>& words,
                                          const cli::Console& console) {
  if (sodium_init() < 0)
    return cli::command_error(
        {Code::internal, "can't get random numbers from the operating system"});
  cli::CommandResult<cli::Client> client = cli::Client::open({}, console);
  if (!client) {
    const auto home = home::Home::locate({}, home::Environment::of_process());
    if (home && home::is_there(home->roster()))
      console.warn("no root is asked: " + client.error().what);
    return false;
  }
  // The calling programs pass none of our options, so these come from the environment.
  cli::RequestParams request{.profile = variable("QUORATE_PROFILE")};
  if (const std::string key = variable("QUORATE_KEY"); !key.empty()) request.credentials.key = key;
  request.credentials.token.command = variable("QUORATE_TOKEN_COMMAND");
  return name == "gpg" ? sign_as_gpg(*client, words, request)
                       : sign_as_ssh_keygen(*client, words, request);
}

}  // namespace

bool is_wrapped(std::string_view called_as) {
  const cli::Path name = cli::Path(called_as).filename();
  return name == "gpg" || name == "ssh-keygen";
}

int run(int argc, char** argv) {
  std::string name = cli::Path(argv[0]).filename();
  leave_path();
  cli::Console console(cli::Style::text, cli::ShowProgress::automatic);
  // git drops what gpg.program prints, and says only that it failed.
  if (name == "gpg") console.show_problems_on_terminal();
  const auto on_broken_pipe = std::signal(SIGPIPE, SIG_IGN);
  const cli::CommandResult<bool> is_signed =
      sign_if_for_root(name, {argv + 1, argv + argc}, console);
  if (!is_signed) {
    console.failed(is_signed.error());
    return static_cast<int>(is_signed.error().exit);
  }
  if (*is_signed) return 0;
  (void)std::signal(SIGPIPE, on_broken_pipe);
  std::vector<char*> words(argv, argv + argc + 1);
  words[0] = name.data();
  ::execvp(words[0], words.data());
  console.failed(
      cli::usage("this call asks for no signature by a pinned root, and there is no other " + name +
                     " in PATH",
                 "`quorate root list` pins the roots")
          .value());
  return static_cast<int>(cli::Exit::usage);
}

}  // namespace quorate::wrapper
