// Where this tree and its programs are. Functions and not macros: a path among a program's
// definitions would make its objects useless to the compiler cache of every other clone.

#pragma once

#include <string>

namespace quorate::places {

std::string tree();      // the repository's root folder
std::string programs();  // $QUORATE_PROGRAMS, else build/PRESET/bin
inline std::string vectors() { return tree() + "/tests/vectors"; }

}  // namespace quorate::places
