// What a shell offers when somebody presses the tabulator key behind one of our programs. The
// shells' own scripts (deploy/completion) only ask: `quorate --complete WORD...`.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "platform/cli/command.h"

namespace quorate::command_line {

struct Candidate {
  std::string text;
  std::string what;
};

// All that may stand in the place of the last of these words, which is begun or empty. The words
// are those behind the program's name, as bash has them: --name=value may be three. Nothing: any
// text may stand there, so the shell offers files.
std::optional<std::vector<Candidate>> complete(const Command& program,
                                               const std::vector<std::string>& words);

}  // namespace quorate::command_line
