// The revocation lists and batches in the database, read once: with 200,000 certificates no request
// could afford that. Every change goes to both. Inside node/revocation only.

#pragma once

#include <deque>
#include <map>
#include <set>
#include <vector>

#include "node/revocation/rows.h"
#include "proto/statement/revocation_entries.h"
#include "proto/statement/revocation_list.h"

namespace quorate::revocation {

// Of the older lists whose lost entries have all ended. They come back if that was by a wrong
// clock.
inline constexpr std::size_t ended_lists_retained = 64;

struct IndexedList {
  Hash document{};
  // Of an older list only the entries that no newer one has for as long: the lost ones.
  statement::RevocationContents contents;
  std::vector<statement::BatchName> batches;
  std::size_t bytes = 0;
  std::uint64_t lost_until = 0;  // of an older list: when the last of its lost entries ends
};

struct RootLists {
  std::vector<IndexedList> newest;  // of one number
  std::vector<IndexedList> kept;    // older ones with a lost entry
  statement::Entries entries;       // of them all

  std::uint64_t number() const { return newest.empty() ? 0 : newest.front().contents.number; }
  std::uint64_t issued() const;       // the latest of the newest
  std::uint64_t next_update() const;  // the earliest of the newest
  bool has(const Hash& document) const;
  bool names(const Hash& batch) const;
};

class ListIndex {
 public:
  // The rows were verified. Fails with `io`.
  static Result<ListIndex> read(Rows& rows);

  const std::map<RootId, RootLists>& roots() const { return roots_; }
  // Empty where there are none.
  const RootLists& of(const RootId& root_id) const;
  const statement::Batches& batches() const { return batches_; }

  // Inside a transaction. If one fails, or the transaction does, this object is of no more use.
  Status put_batch(Rows& rows, const Hash& hash, ByteView bytes);
  // Drops the older lists that are not needed any more, and the batches that only they named.
  Status put_list(Rows& rows, const ListRow& row, statement::RevocationContents contents,
                  std::uint64_t now_s);
  // After put_batch() of one that a list has named already.
  void count_batch(const Hash& hash);

 private:
  void sum_up(RootLists& lists) const;
  Status drop_unneeded(Rows& rows, const RootId& root_id, std::uint64_t now_s);

  std::map<RootId, RootLists> roots_;
  statement::Batches batches_;
};

// Batches that clients have brought and that no held list names yet. They stay in memory: a batch
// has no signature, so anybody could fill the disk with them.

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

}  // namespace quorate::revocation
