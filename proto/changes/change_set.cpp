#include "proto/changes/change_set.h"

#include <utility>

#include "crypto/ed25519/foreign_key.h"
#include "proto/encoding/layout.h"
#include "proto/statement/access_payload.h"

namespace quorate::changes {

const SignedChange* ChangeSet::find(const Hash& id) const {
  const auto found = changes_.find(id);
  return found == changes_.end() ? nullptr : &found->second;
}

Result<std::vector<VerifiedChange>> ChangeSet::verify(const Pack& pack) const {
  if (pack.root != root_)
    return fail(Code::unknown_root,
                "the received changes to people and policy belong to another root than the one "
                "that is followed here");
  std::vector<VerifiedChange> verified;
  std::set<Hash> seen;
  for (const SignedChange& change : pack.changes) {
    const Hash id = change_id(change.payload);
    if (changes_.contains(id) || !seen.insert(id).second) continue;
    if (!ed25519::verifies_for(root_, statement::pae(change_type, change.payload),
                               change.signature))
      return fail(
          Code::signature_invalid,
          "a received change to people and policy is not signed by its root, so none of its pack "
          "is applied; the pack is damaged or forged, and its source can't be trusted");
    QUORATE_TRY(Entries entries, decode(change.payload));
    verified.push_back({id, change, std::move(entries)});
  }
  return verified;
}

void ChangeSet::add(VerifiedChange verified) {
  for (const Entry& entry : verified.entries) heads_.add(verified.id, entry);
  changed_buckets_.insert(verified.id.front());
  changes_.emplace(verified.id, std::move(verified.change));
}

std::set<Hash> ChangeSet::ids() const {
  std::set<Hash> all;
  for (const auto& [id, change] : changes_) all.insert(all.end(), id);
  return all;
}

std::set<Hash> ChangeSet::ids_in(std::uint8_t bucket) const {
  std::set<Hash> found;
  for (auto at = changes_.lower_bound(Hash{bucket});
       at != changes_.end() && at->first.front() == bucket; ++at)
    found.insert(at->first);
  return found;
}

std::set<Hash> ChangeSet::ids_in(const std::set<std::uint8_t>& buckets) const {
  std::set<Hash> all;
  for (const std::uint8_t bucket : buckets) all.merge(ids_in(bucket));
  return all;
}

std::vector<Bytes> ChangeSet::packs(const std::set<Hash>& wanted) const {
  std::vector<const SignedChange*> chosen;
  for (const Hash& id : wanted) chosen.push_back(&changes_.at(id));
  return encode_packs(root_, chosen);
}

const BucketHashes& ChangeSet::bucket_hashes() const {
  for (const std::uint8_t bucket : std::exchange(changed_buckets_, {})) {
    encoding::Writer out;
    for (const Hash& id : ids_in(bucket)) out.raw(id);
    bucket_hashes_[bucket] = encoding::hash("change-bucket", out.bytes());
  }
  return bucket_hashes_;
}

Hash ChangeSet::digest() const {
  return encoding::hash("changes", {root_, encode(bucket_hashes())});
}

}  // namespace quorate::changes
