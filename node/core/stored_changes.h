// Persists the signed changes of one root, and keeps a verified copy in memory.
//
// The changes are rows of the generic table `fact`, so no schema migration is needed and older
// releases preserve them, even when moving a database. Row N holds the N-th change received. Row 0
// holds a hash chain over all change ids, which shows whether memory is up to date and whether a
// row has been lost.

#pragma once

#include "node/store/store.h"
#include "proto/changes/change_set.h"

namespace quorate::node {

class StoredChanges {
 public:
  // The set is empty until `read()` is called.
  StoredChanges(store::Store& store, const changes::RootId& root) : store_(store), set_(root) {}

  const changes::ChangeSet& set() const { return set_; }

  // Synchronizes memory with the database, verifying every change that it reads. Fails with `io`,
  // also if a row is damaged or missing.
  Status read();
  // Adds the changes to memory and to the caller's transaction. If that transaction does not
  // commit, `read()` must be called before any other method.
  Status add(std::vector<changes::VerifiedChange> verified);
  // Returns and clears the names whose current entries (heads) may have changed. After a full
  // reload, when any name may have changed, the result includes `changes::policy_name`.
  std::set<std::string> take_changed_names() { return std::exchange(changed_names_, {}); }

 private:
  std::string row_name(std::uint64_t number) const;
  Status read_later_rows();
  void remember(changes::VerifiedChange verified);

  store::Store& store_;
  changes::ChangeSet set_;
  encoding::Hash chain_ = {};
  std::set<std::string> changed_names_;
};

}  // namespace quorate::node
