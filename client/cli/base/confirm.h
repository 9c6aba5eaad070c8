// Before somebody puts his name to what another one wrote: he reads it, and types yes.

#pragma once

#include <string>

#include "client/operations/base/error.h"

namespace quorate::cli {

struct Question {
  std::string screen;          // what there is to read
  std::string act;             // "approve": `Type yes to approve it`
  bool is_answered;            // --yes
  bool is_input_read = false;  // standard input gave a file: then the terminal itself is asked
};

// Whether somebody sits there who could answer.
bool has_terminal();

// `usage` where nobody sits at a terminal and --yes was not given; `approval_missing` for every
// answer but yes.
[[nodiscard]] CommandResult<Done> confirm(const Question& question);

}  // namespace quorate::cli
