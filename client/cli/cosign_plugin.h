// sigstore-kms-quorate, a link to `quorate` that cosign runs for a key of the form quorate://ROOT.
//
// Its arguments are the protocol's version, `v1`, and the call in JSON. A message to sign comes on
// standard input. Standard output gets exactly one JSON object, with the result or an
// `errorMessage`. cosign passes standard error on to the user.

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::cli {

bool is_cosign_plugin(std::string_view called_as);
// `arguments` follow the program's name. Returns the exit code.
int run_cosign_plugin(const std::vector<std::string>& arguments);

}  // namespace quorate::cli
