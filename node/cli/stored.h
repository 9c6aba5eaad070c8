// How a command changes what a node has stored, in node.db or on a server:
//
//   QUORATE_TRY(const auto store, store_to_change(directory));
//   ...                                       // any number of transactions
//   QUORATE_CHECK(finish_change(*store));

#pragma once

#include <filesystem>
#include <memory>

#include "crypto/base/result.h"
#include "node/store/store.h"

namespace quorate::node {

// A node on SQLite must be stopped. Replicas may run: this takes their lock, for as long as the store is
// open, and has each read everything again afterwards. It refuses a database from which they would not
// serve, since that may lack commits, and one that is behind the proof file in `directory`.
[[nodiscard]] Result<std::unique_ptr<store::Store>> store_to_change(
    const std::filesystem::path& directory);

// Lets the replicas go on. From their next turn on they notice if the database loses the change.
[[nodiscard]] Status finish_change(store::Store& store);

}  // namespace quorate::node
