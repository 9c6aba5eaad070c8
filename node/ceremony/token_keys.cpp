#include "node/ceremony/token_keys.h"

namespace quorate::node {

Status TokenKeys::destroy(store::Mark mark, custody::KeyKind kind) {
  QUORATE_TRY(const std::vector<store::MarkRow> rows, store_.marks().all(mark));
  Status all = Done{};
  for (const store::MarkRow& row : rows) {
    if (destroyed_.contains({mark, row.ceremony})) continue;
    Status one = custody_.destroy(custody::key_of_ceremony(kind, row.ceremony));
    if (one) {
      destroyed_.emplace(mark, row.ceremony);
    } else {
      all = std::move(one);
    }
  }
  return all;
}

void TokenKeys::destroy_marked() {
  const Status shares = destroy(store::Mark::share_key_to_destroy, custody::KeyKind::share);
  const Status others = destroy(store::Mark::receive_key_to_destroy, custody::KeyKind::ceremony);
  are_keys_left_ = !shares || !others;
}

Status TokenKeys::unmark_destroyed() {
  for (const auto& [mark, ceremony] : std::exchange(destroyed_, {})) {
    QUORATE_CHECK(store_.marks().remove(mark, ceremony));
  }
  return Done{};
}

}  // namespace quorate::node
