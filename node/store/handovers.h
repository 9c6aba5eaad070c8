// The reshares with a hand-over that this node has seen certified, and whether it waits for one.

#pragma once

#include <vector>

#include "platform/sql/database.h"

namespace quorate::store {

struct HandOverRow {
  // Numbers stand in the database.
  enum class State : std::uint8_t {
    none = 0,  // the node is no member of that epoch, or a reshare without hand-over has followed
    waiting = 1,
    done = 2,
  };
  ByteArray<32> root_id{};
  ByteArray<32> transcript{};
  std::uint64_t epoch = 0;  // that the reshare began
  Bytes proposal;
  std::uint64_t since_s = 0;
  State state = State::none;
};

class HandOvers {
 public:
  explicit HandOvers(Database& database) : database_(database) {}

  // Newest first.
  [[nodiscard]] Result<std::vector<HandOverRow>> of_root(const ByteArray<32>& root_id);
  // These two inside a transaction of the caller's. A row that is there stays as it is.
  [[nodiscard]] Status put(const HandOverRow& row);
  // Gives all that wait, up to this epoch, another state.
  [[nodiscard]] Status end_waiting(const ByteArray<32>& root_id, std::uint64_t epoch,
                                   HandOverRow::State state);

 private:
  Database& database_;
};

}  // namespace quorate::store
