// lib/quorate/gpg and lib/quorate/ssh-keygen. Asked to sign with the key of a root that is pinned in the
// home, they ask the quorum; for all else they become the next program of their name in PATH, and ask no node.

#pragma once

#include <string_view>

namespace quorate::wrapper {

bool is_wrapped(std::string_view called_as);
// The exit code, unless it has become the other program.
int run(int argc, char** argv);

}  // namespace quorate::wrapper
