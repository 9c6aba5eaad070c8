// What a node notes of a ceremony beside its state. A table of its own: that of ceremonies keeps the
// text that older releases compare. What writes does so inside a transaction of the caller's.

#pragma once

#include <string>
#include <vector>

#include "platform/sql/database.h"
#include "proto/encoding/labelled.h"

namespace quorate::store {

// Numbers stand in the database.
enum class Mark : std::uint8_t {
  receive_key_to_destroy = 1,
  share_key_to_destroy = 2,
  // The token may hold a share key of it that this database knows nothing of. `number`: the epoch.
  share_key_unknown = 3,
  forgotten = 4,  // certified with a confirm that is not remembered. `number`: the epoch
  spoiled = 5,    // confirmed here, and then shown why nobody honest completes it
  timed = 6,      // a refresh without administrators. `number`: its not_after
  // The node had its share of an epoch until it left that. `ceremony`: the epoch's transcript.
  held_to_the_end = 7,
};

struct MarkRow {
  Mark mark;
  layout::Hash ceremony;
  std::string root;
  std::uint64_t number = 0;
};

class Marks {
 public:
  explicit Marks(Database& database) : database_(database) {}

  [[nodiscard]] Result<std::vector<MarkRow>> all(Mark mark);
  [[nodiscard]] Result<std::vector<MarkRow>> of_root(Mark mark, const std::string& root);
  [[nodiscard]] Result<bool> has(Mark mark, const layout::Hash& ceremony);
  [[nodiscard]] Status put(const MarkRow& row);
  [[nodiscard]] Status remove(Mark mark, const layout::Hash& ceremony);

 private:
  Database& database_;
};

}  // namespace quorate::store
