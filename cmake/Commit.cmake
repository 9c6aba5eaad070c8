# Runs in each build, and writes version_and_commit() of version.h. The file changes only when its text does.
# Without its own .git the tree may lie inside of another project's checkout, whose commit is not ours.
if(EXISTS "${tree}/.git")
  execute_process(COMMAND git -C "${tree}" describe --always --abbrev=8 --exclude=* "--dirty=, modified"
    OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
endif()
if(NOT "${commit}" STREQUAL "")
  string(APPEND version " (commit ${commit})")
endif()
file(CONFIGURE OUTPUT "${output}" @ONLY CONTENT [[
#include "version.h"

const char* quorate::version_and_commit() { return "@version@"; }
]])
