// Signs files. The root's purpose decides the format: an SSH signature for the purpose `file`,
// else one of those in release_output.h.

#pragma once

#include "client/operations/base/client.h"
#include "client/operations/releases/release_output.h"
#include "client/operations/signing/job.h"
#include "proto/release/sums.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

// Reads the files of a release into the body of a statement.

using release::HashFunction;

// SHA256SUMS or SHA512SUMS; for a statement of the kind `sums`, by its first line.
std::string sums_name(HashFunction function);
std::string sums_name(const statement::Statement& statement);

// By its name or its beginning. Also true for a list that would be refused: nobody wants a list
// that holds only the hash of a list.
bool is_meant_as_list(const Path& file);

struct ReleaseInput {
  statement::Body body;
  Path file;  // the one that is signed; a list of hashes may not exist yet
};

// A Release, a tag, a package or repomd.xml, any file for minisign, or a .narinfo; "-" is standard
// input. For `sums` a list of hashes, or the one file to list by `function`. Fails with `usage` if
// nodes would not accept the file.
CommandResult<ReleaseInput> read_release(statement::Kind kind, const Path& file,
                                         HashFunction function = HashFunction::sha256);

// Refuses unless `file` has the content that the statement names. For a list of hashes it may be
// the folder with the files.
CommandResult<Done> check_same_content(const statement::Statement& statement, const Path& file);

// The same after a wait for approvals, during which a repository may have moved on. A file that is
// not there passes.
CommandResult<Done> check_unchanged(const statement::Statement& statement, const Path& file);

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
CommandResult<SignedFiles> sign_files(Client& client, const SignParams& params,
                                      const OnSigned& on_signed = {});

// For a root that signs releases. A text decides between `rpm` and `repomd`.
CommandResult<statement::Statement> release_statement(const ceremony::EpochRecord& record,
                                                      const RequestParams& request,
                                                      statement::Body body);

// The steps of sign_files(). These two read one file and make its statement: for an SSH signature,
// and for a release.
CommandResult<SigningJob> file_job(const Client& client, const ceremony::EpochRecord& record,
                                   const SignParams& params, const Path& file);
CommandResult<SigningJob> release_job(const Client& client, const ceremony::EpochRecord& record,
                                      const SignParams& params, ReleaseInput input);

}  // namespace quorate::operations
