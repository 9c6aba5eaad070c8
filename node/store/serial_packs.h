// Lets a node start without reading the table `live`, whose rows lie all over its file.
//
// From 65,536 rows on, SQLite also keeps their serials in `live_pack`, thousands to a row. A trigger puts
// each new one into `live_new` until it is packed, so an older release keeps the packs complete as well.
// They are derived from `live`: a move leaves them out, and they are made anew if a part is missing.

#pragma once

#include <array>
#include <deque>
#include <map>

#include "platform/sql/database.h"

namespace quorate::store::serial_packs {

// By root and highest byte. One part fits the processor's cache, so it is quickly split into buckets.
using Parts = std::map<ByteArray<32>, std::array<std::deque<std::uint64_t>, 256>>;

// Every serial of `live`, and perhaps pruned ones that end no earlier than one that is there.
[[nodiscard]] Result<Parts> read(Database& database);
// Packs the new serials, and thins out a few packs of which half is pruned. Inside a transaction.
[[nodiscard]] Status update(Database& database, std::size_t live_rows);

}  // namespace quorate::store::serial_packs
