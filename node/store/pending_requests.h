// Stores the signing requests that wait for approvals, so that they survive a restart. They live in
// the table `letter`. Each row has the request and `notes`, the metadata that node/core keeps about
// it. Both are opaque here. All writes must run inside the caller's transaction.

#pragma once

#include <optional>
#include <vector>

#include "platform/sql/database.h"

namespace quorate::store {

// Returns the `notes` of every pending request, in order of arrival.
Result<std::vector<Bytes>> pending_notes(sql::Database& database);
Result<std::optional<Bytes>> pending_request_bytes(sql::Database& database,
                                                   const ByteArray<32>& id);
// Inserts a pending request, or replaces the one with the same id.
Status put_pending(sql::Database& database, const ByteArray<32>& id, std::uint64_t not_after,
                   ByteView notes, ByteView request);
Status remove_pending(sql::Database& database, const ByteArray<32>& id);
Status remove_expired_pending(sql::Database& database, std::uint64_t now_s);

}  // namespace quorate::store
