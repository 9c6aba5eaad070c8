// Destroys the token keys of ceremonies and epochs that are over. A key is marked in the transaction
// that makes it useless and destroyed after it, so no crash leaves one behind or takes one too soon;
// and a start asks the token only for those that are still marked, after years of refreshes too.

#pragma once

#include <set>
#include <utility>

#include "node/custody/custody.h"
#include "node/store/store.h"

namespace quorate::node {

class TokenKeys {
 public:
  // Both outlive the object.
  TokenKeys(store::Store& store, custody::Custody& custody) : store_(store), custody_(custody) {}

  // Outside of any transaction. A token that is away is no failure: the next call tries again.
  void destroy_marked();
  // Inside a transaction, which saves it a sync of its own.
  [[nodiscard]] Status unmark_destroyed();

  bool are_keys_left() const { return are_keys_left_; }

 private:
  [[nodiscard]] Status destroy(store::Mark mark, custody::KeyKind kind);

  store::Store& store_;
  custody::Custody& custody_;
  std::set<std::pair<store::Mark, layout::Hash>> destroyed_;  // and still marked
  bool are_keys_left_ = false;
};

}  // namespace quorate::node
