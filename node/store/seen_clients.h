// Which clients a change of a root would hurt. Refusals for a node's state stand in no ledger, nor
// does a channel's version, so nothing else remembers them. One row for a client, root and reason.

#pragma once

#include <vector>

#include "platform/sql/database.h"

namespace quorate::store {

struct SeenClient {
  enum class Why : std::uint8_t { old_release = 1, turned_away = 2 };  // as in the database
  Why why;
  ByteArray<32> identity;
  std::uint64_t period;  // old_release: the epoch; turned_away: `from` of the retirement
  std::uint64_t time_s;
};

[[nodiscard]] Result<std::vector<SeenClient>> seen_clients(Database& database,
                                                           const ByteArray<32>& root_id);
// Inside a transaction of the caller's.
[[nodiscard]] Status put_seen_client(Database& database, const ByteArray<32>& root_id,
                                     const SeenClient& client);

}  // namespace quorate::store
