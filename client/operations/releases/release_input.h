// Reads the files of a release into the body of a statement.

#pragma once

#include "client/operations/base/client.h"
#include "proto/release/sums.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

using release::HashFunction;

// SHA256SUMS or SHA512SUMS; for a statement of the kind `sums`, by its first line.
std::string sums_name(HashFunction function);
std::string sums_name(const statement::Statement& statement);

// By its name or its beginning. Also true for a list that would be refused: nobody wants a list that
// holds only the hash of a list.
bool is_meant_as_list(const Path& file);

struct ReleaseInput {
  statement::Body body;
  Path file;  // the one that is signed; a list of hashes may not exist yet
};

// A Release, a tag, a package or repomd.xml, any file for minisign, or a .narinfo; "-" is standard input. For
// `sums` a list of hashes, or the one file to list by `function`. Fails with `usage` if nodes would not accept the file.
[[nodiscard]] CommandResult<ReleaseInput> read_release(
    statement::Kind kind, const Path& file, HashFunction function = HashFunction::sha256);

// The list of these files, in the deepest folder that holds them all. It leaves out SHA256SUMS, SHA512SUMS
// and their signatures.
[[nodiscard]] CommandResult<ReleaseInput> list_hashes(const std::vector<std::string>& files,
                                                      HashFunction function);

// Refuses unless `file` has the content that the statement names. For a list of hashes it may be the folder
// with the files.
[[nodiscard]] CommandResult<Done> check_same_content(const statement::Statement& statement,
                                                     const Path& file);

// The same after a wait for approvals, during which a repository may have moved on. A file that is
// not there passes.
[[nodiscard]] CommandResult<Done> check_unchanged(const statement::Statement& statement,
                                                  const Path& file);

}  // namespace quorate::operations
