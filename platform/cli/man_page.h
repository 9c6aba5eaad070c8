// A program's man page, of the same texts as its --help.

#pragma once

#include <string>

#include "platform/cli/command.h"

namespace quorate::command_line {

struct Edition {
  std::string version;
  std::string date;  // 2026-01-31
};

// In the man macros of groff and mandoc, section 1.
std::string man_page(const Command& program, const Edition& edition);

}  // namespace quorate::command_line
