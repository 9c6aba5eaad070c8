// Signs files. The root's purpose decides the format: an SSH signature for the purpose `file`,
// else one of those in release_output.h.

#pragma once

#include "client/operations/releases/release_input.h"
#include "client/operations/releases/release_output.h"
#include "client/operations/signing/job.h"

namespace quorate::operations {

struct SignParams {
  RequestParams request;
  std::vector<std::string> files;  // at least one. "-" reads standard input; for nix, also folders
  std::string name_space = "file";
  std::string comment = {};  // minisign's trusted comment
  ReleaseOptions written = {};
  std::string app_version = {};  // a further field of that comment, which Tauri's updater compares
  std::string hash =
      {};  // of a list that is to be made: `sha256`, which is the default, or `sha512`
};

// The store paths of a Nix binary cache, counted.
struct SignedCache {
  std::size_t signed_now = 0;
  std::size_t signed_before = 0;
  std::size_t not_signed = 0;  // those that failed, and those that were not tried after that
  std::vector<FileResult> failed = {};
};

using SignedFiles = std::variant<SigningResult, SignedCache>;
[[nodiscard]] CommandResult<SignedFiles> sign_files(Client& client, const SignParams& params,
                                                    const OnSigned& on_signed = {});

// For a root that signs releases. A text decides between `rpm` and `repomd`.
[[nodiscard]] CommandResult<statement::Statement> release_statement(
    const ceremony::EpochRecord& record, const RequestParams& request, statement::Body body);

// The steps of sign_files(). These two read one file and make its statement: for an SSH signature, and for a release.
[[nodiscard]] CommandResult<SigningJob> file_job(const Client& client,
                                                 const ceremony::EpochRecord& record,
                                                 const SignParams& params, const Path& file);
[[nodiscard]] CommandResult<SigningJob> release_job(const Client& client,
                                                    const ceremony::EpochRecord& record,
                                                    const SignParams& params, ReleaseInput input);
// Signs every .narinfo that the root has not signed yet. Calls the observer from several threads.
[[nodiscard]] CommandResult<SignedCache> sign_cache(Client& client,
                                                    const ceremony::EpochRecord& record,
                                                    const SignParams& params);

}  // namespace quorate::operations
