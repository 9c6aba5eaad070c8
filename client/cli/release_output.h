// What a release's signature becomes, and where it goes. For the file that is signed:
//
//   apt       Release.gpg and InRelease beside it
//   git       FILE.signed, the whole tag, for `git mktag`
//   sums      FILE.asc, and the list itself where it is not there
//   minisign  FILE.minisig; for Tauri FILE.sig
//   rpm, nix  the package or .narinfo itself, with the signature in it

#pragma once

#include "client/cli/artifact.h"
#include "proto/release/openpgp_packet.h"

namespace quorate::cli {

struct ReleaseOptions {
  std::optional<Path> output;
  std::optional<Path> inline_output;
  std::string beside;
  bool is_for_tauri = false;
  std::string key_name;
  bool is_forced = false;
};
// --inline, --beside, --tauri, --key-name.
void add_release_options(CLI::App& command, ReleaseOptions& options);
// `usage` for one that is not for this kind.
[[nodiscard]] CommandResult<Done> check_release_options(const ReleaseOptions& options,
                                                        statement::Kind kind);

// Writes the files, and says so.
using WriteRelease = std::function<CommandResult<Delivered>(const Signature&)>;

// Does first all that can fail without a signature, so that none is made for nothing. Client and record outlive the result.
[[nodiscard]] CommandResult<WriteRelease> prepare_release(const Client& client,
                                                          const ceremony::EpochRecord& record,
                                                          const statement::Statement& statement,
                                                          const Path& file,
                                                          const ReleaseOptions& options);

// Where a request waits for approvals, the command that finishes it must name the file again.
CommandError with_file_to_finish(CommandError problem, const Path& file,
                                 const ReleaseOptions& options);

}  // namespace quorate::cli
