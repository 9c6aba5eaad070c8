// What --help prints, and the same as data for the manual.

#pragma once

#include <string>

#include "platform/cli/command.h"

namespace quorate::command_line {

enum class Shown { usual, all };

// `name` is the command as it is typed: "quorate root create". Text is wrapped at 100 columns. Lines of
// the notes that begin with two blanks are examples, and stay as they are.
std::string help_text(const Command& command, const std::string& name, Shown shown);

// Every command and option, for script/docs.
std::string help_json(const Command& program);

}  // namespace quorate::command_line
