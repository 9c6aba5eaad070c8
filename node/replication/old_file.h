// What a move keeps in node.db, and what it leaves of it.

#pragma once

#include <filesystem>
#include <string_view>

#include "crypto/base/result.h"
#include "node/replication/administer.h"
#include "node/store/store.h"

namespace quorate::moving {

// Such facts stay behind.
bool is_fact_of_move(std::string_view name);

// Each attempt has an id of its own, so the copy that an earlier one left in another database can
// never be taken for the one that node.db was barred for. It is noted here, durably, before the
// database hears of it. The newest 64 are kept.
[[nodiscard]] Status note_attempt(store::Store& file, const replicas::CopyId& copy);
[[nodiscard]] Result<bool> was_attempted(store::Store& file, const replicas::CopyId& copy);

// Of a file that is barred and closed: removes all its generations and their logs, and leaves under
// its name a barred file without data. At every moment the newest generation is a barred one, so it
// may be interrupted and repeated. Fails with `io`.
[[nodiscard]] Status leave_empty(const std::filesystem::path& file, ByteView copy_id,
                                 store::Files& files);

}  // namespace quorate::moving
