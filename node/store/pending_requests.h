// The rows of a node's inbox: requests that wait for approvals. What writes does so inside a
// transaction of the caller's.

#pragma once

#include <optional>
#include <vector>

#include "platform/sql/database.h"

namespace quorate::store {

// What node/core has noted of each request, in the order of their coming.
Result<std::vector<Bytes>> pending_notes(Database& database);
Result<std::optional<Bytes>> pending_request_bytes(Database& database, const ByteArray<32>& id);
// Inserts, or writes over the row of the same id.
Status put_pending(Database& database, const ByteArray<32>& id, std::uint64_t not_after,
                   ByteView notes, ByteView request);
Status remove_pending(Database& database, const ByteArray<32>& id);
Status remove_expired_pending(Database& database, std::uint64_t now_s);

}  // namespace quorate::store
