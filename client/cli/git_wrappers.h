// lib/quorate/gpg and lib/quorate/ssh-keygen. A call to sign with the key of a pinned root goes to
// the quorum. For any other call they run the next program of their name in PATH, and ask no node.

#pragma once

#include <string_view>

#include "client/operations/signing/job.h"

namespace quorate::cli {

// git and cosign pass none of our options, so the profile and the credentials come from variables.
operations::RequestParams request_from_environment();

bool is_wrapped(std::string_view called_as);
// The exit code, unless it has become the other program.
int run_wrapper(int argc, char** argv);

}  // namespace quorate::cli
