// Writes the signature of a release. What is written depends on the root's purpose:
//
//   apt       Release.gpg and InRelease beside it; Release anew if it was signed without its
//             trailing blanks
//   git       FILE.signed, the whole tag, for `git mktag`
//   sums      FILE.asc, and the list itself where it is not there
//   repomd    FILE.asc
//   minisign  FILE.minisig; for Tauri FILE.sig
//   rpm, nix  the package or .narinfo itself, with the signature in it

#pragma once

#include "client/operations/base/client.h"
#include "client/operations/signing/job.h"
#include "crypto/base/bytes.h"

namespace quorate::operations {

struct ReleaseOptions {
  std::optional<Path> output;
  std::optional<Path> inline_output;  // apt: in place of InRelease
  std::string beside;                 // apt, sums: a key with which gpg signs too
  bool is_for_tauri = false;
  std::string key_name;  // nix
};
// Fails with `usage` for an option that does not apply to this kind.
CommandResult<Done> check_release_options(const ReleaseOptions& options, statement::Kind kind);

// Writes the files.
using WriteRelease = std::function<CommandResult<Signed>(const Signature&)>;

// Does everything that can fail before there is a signature, so that none is made for nothing.
// `client` and `record` must outlive the result.
CommandResult<WriteRelease> prepare_release(const Client& client,
                                            const ceremony::EpochRecord& record,
                                            const statement::Statement& statement, const Path& file,
                                            const ReleaseOptions& options, Overwrite overwrite);

// If the request waits for approvals, says how to finish it: that command must name the file again.
CommandError with_file_to_finish(CommandError problem, const Path& file,
                                 const ReleaseOptions& options, Overwrite overwrite);

// Finds the signatures in a released file. None of these formats signs the key's id, so the caller
// has to try each signature with each root.

struct ReleaseSignature {
  Bytes message;  // that a root would have signed
  Bytes signature;
  // Of minisign, where `message` is the first signature and the comment: what that first one
  // signed.
  Bytes file_hash = {};
};
using ReleaseSignatures =
    std::optional<std::vector<ReleaseSignature>>;  // none: a file of another format

// Of an rpm package, whatever its size.
CommandResult<ReleaseSignatures> package_signatures(const Path& file);
// Of InRelease, a tag, a .narinfo; or a detached signature of `of`, else of the file's name less
// its extension.
CommandResult<ReleaseSignatures> release_signatures(std::string_view content, const Path& file,
                                                    const std::optional<Path>& of);

}  // namespace quorate::operations
