// Makes the commands of one home take turns at a folder's files.

#pragma once

#include "client/home/file.h"
#include "platform/os/open_file.h"

namespace quorate::home {

// Waits for FOLDER/.lock, and holds it until the file is closed. Creates both where they are
// missing. Held from reading a file to replacing it: else a slower process would put an older state
// back. Fails with `io`.
[[nodiscard]] Result<OpenFile> lock_folder(const Path& folder);

}  // namespace quorate::home
