// What is written from a program's commands: --help, the man page, and a shell's completions.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "platform/cli/command.h"

namespace quorate::cli {

// What --help prints, and the same as data for the manual.

enum class Shown { usual, all };

// `name` is the command as it is typed: "quorate root create". Text is wrapped at 100 columns.
// Lines of the notes that begin with two blanks are examples, and stay as they are.
std::string help_text(const Command& command, const std::string& name, Shown detail);

// Every command and option, for script/docs.
std::string help_json(const Command& program);

// A program's man page, of the same texts as its --help.

struct Edition {
  std::string version;
  std::string date;  // 2026-01-31
};

// In the man macros of groff and mandoc, section 1.
std::string man_page(const Command& program, const Edition& edition);

// What a shell offers when somebody presses the tabulator key behind one of our programs. The
// shells' own scripts (deploy/completion) only ask: `quorate --complete WORD...`.

struct Candidate {
  std::string text;
  std::string what;
};

// All that may stand in the place of the last of these words, which is begun or empty. The words
// are those behind the program's name, as bash has them: --name=value may be three. Nothing: any
// text may stand there, so the shell offers files.
std::optional<std::vector<Candidate>> complete(const Command& program,
                                               const std::vector<std::string>& arguments);

}  // namespace quorate::cli
