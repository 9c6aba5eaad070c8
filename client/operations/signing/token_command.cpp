#include "client/operations/signing/token_command.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>
#include <vector>

#include "client/operations/signing/token.h"
#include "platform/os/open_file.h"
#include "platform/os/spawning.h"
#include "proto/statement/to_be_signed.h"

namespace quorate::operations {
namespace {

std::string fill_places(std::string command, const std::string& nonce) {
  const auto fill = [&command](std::string_view place, const std::string& value) {
    for (std::size_t at = command.find(place); at != std::string::npos;
         at = command.find(place, at + value.size())) {
      command.replace(at, place.size(), value);
    }
  };
  fill("{audience}", statement::token_audience(nonce));
  fill("{nonce}", nonce);
  return command;
}

std::vector<std::string> environment_for(const std::string& nonce) {
  std::vector<std::string> out = {"QUORATE_AUDIENCE=" + statement::token_audience(nonce),
                                  "QUORATE_NONCE=" + nonce};
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    if (!text.starts_with("QUORATE_AUDIENCE=") && !text.starts_with("QUORATE_NONCE=")) {
      out.emplace_back(text);
    }
  }
  return out;
}

Unexpected<CommandError> failed(const std::string& how) {
  return command_error(Error{Code::tool_failed, "the command of --token-command " + how});
}

// 0, or why it did not start.
int start_shell(const std::string& command, const std::string& nonce, const OpenFile& output,
                pid_t& child) {
  process::Spawning spawning;
  spawning.give_no_input();
  spawning.give(output, STDOUT_FILENO);
  return spawning.run_shell(fill_places(command, nonce), environment_for(nonce), child);
}

}  // namespace

CommandResult<std::string> run_token_command(const std::string& command, const std::string& nonce) {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) {
    return failed("can't be started: " + std::generic_category().message(errno));
  }
  Result<std::string> output = std::string();
  pid_t child = -1;
  {
    const OpenFile source(ends[0]);
    {
      const OpenFile target(ends[1]);
      if (const int error = start_shell(command, nonce, target, child); error != 0) {
        return failed("can't be started: " + std::generic_category().message(error));
      }
    }
    output = read_all(source, "the output of --token-command", token_source_limit);
  }  // closed: a command that writes without end ends here
  const int status = process::wait_for(child).value_or(0);
  if (!output) return usage(output.error().message);
  if (!WIFEXITED(status)) return failed("was ended by a signal");
  if (WEXITSTATUS(status) != 0) {
    return failed("ended with " + std::to_string(WEXITSTATUS(status)) +
                  "; its own message is above");
  }
  return *std::move(output);
}

}  // namespace quorate::operations
