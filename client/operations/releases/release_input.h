// Reads the files of a release into the body of a statement.

#pragma once

#include "client/operations/base/client.h"
#include "proto/statement/statement.h"

namespace quorate::operations {

inline constexpr std::string_view sums_name = "SHA256SUMS";

struct ReleaseInput {
  statement::Body body;
  Path file;  // the one that is signed; a list of hashes may not exist yet
};

// A Release, a tag, a package, any file for minisign, or a .narinfo; "-" is standard input. For `sums` a list of
// hashes, or the one file to list. Fails with `usage` if nodes would not accept the file.
[[nodiscard]] CommandResult<ReleaseInput> read_release(statement::Kind kind, const Path& file);

// SHA256SUMS of these files, in the deepest folder that holds them all. It lists neither itself nor its signature.
[[nodiscard]] CommandResult<ReleaseInput> list_hashes(const std::vector<std::string>& files);

// Refuses unless `file` has the content that the statement names. For a list of hashes it may be the folder
// with the files.
[[nodiscard]] CommandResult<Done> check_same_content(const statement::Statement& statement,
                                                     const Path& file);

}  // namespace quorate::operations
