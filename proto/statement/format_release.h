// describe()'s lines for the text of kinds 11 to 14. Inside proto/statement only.

#pragma once

#include "proto/statement/describe.h"

namespace quorate::statement {

void describe_text(const Statement& statement,
                   std::vector<std::pair<std::string, std::string>>& out);

}  // namespace quorate::statement
