// One command for several files: each gets an output of its own, as if it stood alone on the line.
// One that fails is named, and the others are done all the same.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "client/cli/artifact.h"
#include "client/cli/base/signing.h"

namespace quorate::cli {

// What is asked for one file, and where the answer goes.
struct Wanted {
  statement::Statement statement;
  Path target;
  std::string comment = {};  // at the end of a certificate's line
  // Of releases: takes the place of writing an artifact to `target`.
  std::function<CommandResult<Delivered>(CommandResult<Signature>)> conclude = {};
};

struct SeveralFiles {
  std::vector<std::string> files;
  std::function<CommandResult<Wanted>(const Path& file)> prepare;
  Overwrite overwrite;
};

// `usage` where an option, or standard input, is good for one file only.
struct ForOneFile {
  std::string option;  // "--save"
  bool is_given;
};
[[nodiscard]] CommandResult<Done> check_several(const std::vector<std::string>& files,
                                                const std::vector<ForOneFile>& options);

// Of one of them, whose request has the key's evidence: the token, the signature, the output.
[[nodiscard]] CommandResult<Delivered> sign_wanted(Client& client,
                                                   const ceremony::EpochRecord& record,
                                                   const Credentials& credentials,
                                                   const Wanted& wanted, request::Request& request,
                                                   Overwrite overwrite);

// The requester's key signs all requests in one go, then the root signs each. A token is fetched
// just before that: it may last for minutes only. With --json the answer
// is {"files": [...]}: each with its name in `file`, and the fields that it has alone, or `error`.
// Ends as the first file that failed would have.
[[nodiscard]] CommandResult<Exit> sign_several(Client& client, const ceremony::EpochRecord& record,
                                               const Credentials& credentials,
                                               const SeveralFiles& several);

}  // namespace quorate::cli
