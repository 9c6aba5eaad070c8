// The rows of a node's inbox: requests that wait for approvals. What writes does so inside a
// transaction of the caller's.

#pragma once

#include <optional>
#include <vector>

#include "platform/sql/database.h"

namespace quorate::store {

// What node/core has noted of each request, in the order of their coming.
[[nodiscard]] Result<std::vector<Bytes>> letter_notes(Database& database);
[[nodiscard]] Result<std::optional<Bytes>> letter_request(Database& database,
                                                          const ByteArray<32>& id);
// Inserts, or writes over the row of the same id.
[[nodiscard]] Status put_letter(Database& database, const ByteArray<32>& id,
                                std::uint64_t not_after, ByteView notes, ByteView request);
[[nodiscard]] Status remove_letter(Database& database, const ByteArray<32>& id);
[[nodiscard]] Status remove_expired_letters(Database& database, std::uint64_t now_s);

}  // namespace quorate::store
