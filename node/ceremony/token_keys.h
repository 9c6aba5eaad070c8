// Destroys the token keys of ceremonies and epochs that are over. A key is marked in the transaction
// that makes it useless and destroyed after it, so no crash leaves one behind or takes one too soon;
// and a start asks the token only for those that are still marked, after years of refreshes too.
//
// Replicas share one token, and the database's lock does not reach into it: a replica that was frozen
// goes on with whatever it was about to do. So a key is destroyed only where a commit has confirmed
// that its name is useless, which it then is for ever. Not even the replica that made a key in a turn
// that failed may take it back: another may have found it there, and sealed a share under it.

#pragma once

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "node/custody/custody.h"
#include "node/store/store.h"

namespace quorate::node {

class TokenKeys {
 public:
  // Both outlive the object.
  TokenKeys(store::Store& store, custody::Custody& custody);

  // Before custody may make this key of the ceremony. A replica fails with `io` if it has lost the
  // lock. Else it remembers the key, and destroys it itself when the time has come: the others may not
  // see it yet, or may have destroyed all of that name before it was made.
  Status before_making(custody::KeyKind kind, const store::CeremonyRow& row);

  // Outside of any transaction. A token that is away is no failure: the next call tries again.
  void destroy_marked(std::uint64_t now_s);
  // Inside a transaction, which saves it a sync of its own.
  Status unmark_destroyed();

  bool are_keys_left() const { return are_keys_left_; }

 private:
  using Key = std::pair<custody::KeyKind, layout::Hash>;  // of this ceremony

  Result<std::vector<Key>> marked(custody::KeyKind kind);
  Result<bool> is_useless(const Key& key, bool has_expired);
  Status destroy(const Key& key);
  Status destroy_marked_of(custody::KeyKind kind);
  Status destroy_made(std::uint64_t now_s);
  Status confirm_reads();

  store::Store& store_;
  custody::Custody& custody_;
  std::set<std::pair<store::Mark, layout::Hash>> destroyed_;  // and still marked
  std::map<Key, std::uint64_t> made_;  // by this replica; with the ceremony's not_after
  bool are_keys_left_ = false;
};

}  // namespace quorate::node
