// Shows a question on the terminal, and reads the answer.

#include "client/cli/base/console.h"

#include <unistd.h>
#include <fstream>
#include <iostream>

namespace quorate::cli {

bool has_terminal() { return isatty(STDIN_FILENO) == 1 && isatty(STDERR_FILENO) == 1; }

CommandResult<Done> Console::confirm(const Question& question) const {
  std::cerr << question.screen << std::flush;
  if (question.is_answered) return Done{};
  std::ifstream terminal;
  if (question.is_input_read) terminal.open("/dev/tty");
  if (question.is_input_read ? !terminal.is_open() : isatty(STDIN_FILENO) != 1) {
    return usage("a person at a terminal has to confirm this",
                 "in a script, --yes confirms it without asking");
  }
  std::cerr << "Type yes to " << question.act << " it: " << std::flush;
  std::string answer;
  std::getline(question.is_input_read ? static_cast<std::istream&>(terminal) : std::cin, answer);
  if (answer == "yes") return Done{};
  return command_error(
      Error{Code::approval_missing, "you did not " + question.act + " it: nothing was signed"},
      "to confirm, type `yes` in full");
}

}  // namespace quorate::cli
