// The signed changes of one root in a node's database, and their copy in memory.
//
// They are rows of the table `fact`, so that no database needs a migration, and earlier releases keep
// and move them. Row N has the N-th change that came. One more row has a hash chain over all their ids,
// which shows whether memory is up to date, and whether a row is lost.

#pragma once

#include "node/store/store.h"
#include "proto/changes/change_set.h"

namespace quorate::node {

class StoredChanges {
 public:
  // Empty until read().
  StoredChanges(store::Store& store, const changes::RootId& root) : store_(store), set_(root) {}

  const changes::ChangeSet& set() const { return set_; }

  // Makes memory equal to the database, and verifies what it reads. Fails with `io`.
  Status read();
  // In the caller's transaction. Unless that commits, read() must come before any other call.
  Status add(std::vector<changes::VerifiedChange> verified);
  // The names whose heads may have changed since the last call. If any may, the policy's is among them.
  std::set<std::string> take_changed_names() { return std::exchange(changed_names_, {}); }

 private:
  std::string row_name(std::uint64_t number) const;
  Status read_later_rows();
  void remember(changes::VerifiedChange verified);

  store::Store& store_;
  changes::ChangeSet set_;
  layout::Hash chain_ = {};
  std::set<std::string> changed_names_;
};

}  // namespace quorate::node
