// The changes of one root that a node or a client has verified, and their heads.
//
//   QUORATE_TRY(std::vector<VerifiedChange> added, set.verify(pack));
//   for (VerifiedChange& change : added) set.add(std::move(change));

#pragma once

#include "proto/changes/heads.h"
#include "proto/changes/messages.h"

namespace quorate::changes {

struct VerifiedChange {
  Hash id;
  SignedChange change;
  Entries entries;
};

class ChangeSet {
 public:
  explicit ChangeSet(const RootId& root) : root_(root) {}

  const RootId& root() const { return root_; }
  std::size_t size() const { return changes_.size(); }
  const Heads& heads() const { return heads_; }
  const SignedChange* find(const Hash& id) const;

  // Returns the pack's changes that the set lacks, each once. Fails with `unknown_root`,
  // `signature_invalid`, and as decode() does.
  Result<std::vector<VerifiedChange>> verify(const Pack& pack) const;
  void add(VerifiedChange verified);

  std::set<Hash> ids() const;
  std::set<Hash> ids_in(std::uint8_t bucket) const;
  std::set<Hash> ids_in(const std::set<std::uint8_t>& buckets) const;
  // The set must have these.
  std::vector<Bytes> packs(const std::set<Hash>& ids) const;

  const BucketHashes& bucket_hashes() const;
  // Equal for two sets only if they have the same changes.
  Hash digest() const;

 private:
  RootId root_;
  std::map<Hash, SignedChange> changes_;
  Heads heads_;
  mutable BucketHashes bucket_hashes_;
  mutable std::set<std::uint8_t> changed_buckets_;  // since their hashes were computed
};

}  // namespace quorate::changes
