// Finds the signatures in a released file. None of these formats signs the key's id, so the caller
// has to try each signature with each root.

#pragma once

#include "client/operations/base/client.h"
#include "crypto/base/bytes.h"

namespace quorate::operations {

struct ReleaseSignature {
  Bytes message;  // that a root would have signed
  Bytes signature;
  // Of minisign, where `message` is the first signature and the comment: what that first one signed.
  Bytes file_hash = {};
};
using ReleaseSignatures =
    std::optional<std::vector<ReleaseSignature>>;  // none: a file of another format

// Of an rpm package, whatever its size.
[[nodiscard]] CommandResult<ReleaseSignatures> package_signatures(const Path& file);
// Of InRelease, a tag, a .narinfo; or a detached signature of `of`, else of the file's name less its extension.
[[nodiscard]] CommandResult<ReleaseSignatures> release_signatures(std::string_view content,
                                                                  const Path& file,
                                                                  const std::optional<Path>& of);

}  // namespace quorate::operations
