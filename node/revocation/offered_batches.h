// Batches that clients have brought and that no held list names yet. They stay in memory: a batch
// has no signature, so anybody could fill the disk with them.

#pragma once

#include <deque>
#include <map>
#include <set>

#include "proto/statement/batch.h"

namespace quorate::node::trust {

class OfferedBatches {
 public:
  // Pushes out this client's oldest, if it has 16 already.
  void put(const ByteArray<32>& client, const statement::Hash& hash, Bytes batch);
  // Null if it is not here.
  const Bytes* find(const statement::Hash& hash) const;
  void erase(const statement::Hash& hash);

  // A list that this root has signed waits for these. They count against no client, since a node
  // that was away may lack many more than 16.
  void await(const statement::RootId& list_root, std::set<statement::Hash> hashes) {
    awaited_[list_root] = std::move(hashes);
  }

 private:
  struct Offer {
    ByteArray<32> client;
    statement::Hash hash;
    Bytes batch;
  };
  bool is_awaited(const statement::Hash& hash) const;

  std::deque<Offer> offers_;  // oldest first
  std::map<statement::RootId, std::set<statement::Hash>> awaited_;
};

}  // namespace quorate::node::trust
