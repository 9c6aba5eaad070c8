// The revocation lists and batches that clients bring, and the operator's word about them.

#include <algorithm>

#include "crypto/base/hex.h"
#include "node/revocation/held_trust.h"
#include "node/revocation/list_index.h"
#include "proto/statement/root_id.h"

namespace quorate::node::trust {

using statement::RevocationContents;

namespace {

// Whether an older list has anything that the held ones lack, and that would be kept.
bool is_worth_keeping(const RootLists& held, const RevocationContents& list, std::uint64_t now_s) {
  std::uint64_t lost_until = 0;
  for (const RevocationEntry& entry : list.entries) {
    const auto batch = batch_in(entry);
    const bool is_known = batch ? held.names(batch->hash)
                                : held.entries.find(entry.type, entry.value).until >= entry.until;
    if (!is_known) lost_until = std::max(lost_until, entry.until);
  }
  const auto is_preferred = [&](const IndexedList& kept) {
    return kept.lost_until >= lost_until && kept.lost_until <= now_s;
  };
  return lost_until > 0 && static_cast<std::size_t>(
                               std::ranges::count_if(held.kept, is_preferred)) < ended_lists_kept;
}

Status check_has_room_for(const RootLists& held, const RevocationContents& list) {
  constexpr std::size_t most_kept = 256 + ended_lists_kept;
  if (list.number == held.number() && held.newest.size() >= lists_of_one_number_limit)
    return fail(Code::list_full, "number: too many lists of one number");
  if (list.number < held.number() && held.kept.size() >= most_kept)
    return fail(Code::list_full, "number: too many older lists that no newer one covers");
  return Done{};
}

}  // namespace

Result<revocation::Author> HeldTrust::author_of(const Envelope& envelope) {
  QUORATE_TRY(const Summary* const known, summary());
  auto author = revocation::find_author(known->heeded_roots, envelope.payload, envelope.signatures);
  if (!author) {
    if (revocation::find_author(known->forgotten_roots, envelope.payload, envelope.signatures))
      return fail(Code::unknown_root,
                  "this node's operator has told it to forget this root's lists");
    if (known->heeded_roots.empty())
      return fail(Code::unknown_root, "this node knows no root whose revocation lists it takes");
    return fail(Code::signature_invalid, "not signed by a root whose lists count");
  }
  return *std::move(author);
}

Status HeldTrust::check_list_name(const RootId& root_id, const std::string& called) {
  Rows rows(*database_);
  QUORATE_TRY(const std::optional<BundleRow> bundle, rows.newest_bundle());
  if (bundle && bundle->list_root == root_id && !roots_.contains(root_id) && bundle->list != called)
    return fail(Code::field_not_allowed, "list: the bundle's list is called " + bundle->list);
  QUORATE_TRY(const std::optional<std::string> name, rows.list_name(root_id));
  if (name && *name != called)
    return fail(Code::field_not_allowed, "list: this root's list is called " + *name);
  return Done{};
}

Result<Taken> HeldTrust::take_list(const Envelope& envelope, const HandedBatches* handed) {
  QUORATE_TRY(RevocationContents list, statement::parse_revocation(envelope.payload));
  QUORATE_TRY(const revocation::Author author, author_of(envelope));
  const RootLists& held = index_->of(author.root_id);
  // The givers are bound by this list, so its name counts for more than one that was only expected.
  if (handed == nullptr || !held.newest.empty())
    QUORATE_CHECK(check_list_name(author.root_id, list.list));
  // A list that is never past its next update would never have to be renewed.
  QUORATE_CHECK(statement::check_times(list));
  const Hash document = statement::list_document(envelope.payload);
  Taken taken{std::max(held.number(), list.number), {}};
  if (held.has(document) || (list.number < held.number() && !is_worth_keeping(held, list, now_s_)))
    return taken;
  Rows rows(*database_);
  QUORATE_TRY(const std::uint64_t freed, rows.freed_up_to(author.root_id));
  if (list.number <= freed) {
    if (handed != nullptr) return taken;
    return fail(Code::list_full, "this node's operator has dropped the other lists up to number " +
                                     std::to_string(freed));
  }
  // What a hand-over brings is in force at the giver, and must not be lost.
  if (handed == nullptr) QUORATE_CHECK(check_has_room_for(held, list));
  if (list.number == held.number()) {
    taken.alarm = "root " + to_hex(author.root_id) + " signed two lists of number " +
                  std::to_string(list.number) + ", documents " +
                  to_hex(held.newest.front().document) + " and " + to_hex(document) +
                  "; the entries of both are revoked, and the next number heals it";
  }

  std::map<Hash, const Bytes*> brought;
  std::set<Hash> unstored;
  for (const statement::BatchName& name : batches_named(list)) {
    if (index_->batches().contains(name.hash)) continue;
    const bool is_handed = handed != nullptr && handed->contains(name.hash);
    const Bytes* bytes = is_handed ? &handed->at(name.hash) : offered_.find(name.hash);
    if (bytes != nullptr || !held.names(name.hash)) brought.emplace(name.hash, bytes);
    if (unstored.size() < revocation::most_batches_of_a_list) unstored.insert(name.hash);
  }
  for (const auto& [hash, bytes] : brought) {
    if (bytes != nullptr) continue;
    offered_.await(author.root_id, std::move(unstored));
    return statement::missing_batch(hash);
  }

  begin_change();
  for (const auto& [hash, bytes] : brought) QUORATE_CHECK(index_->put_batch(rows, hash, *bytes));
  QUORATE_CHECK(rows.put_list_name(author.root_id, list.list));
  const ListRow row{author.root_id, list.number,      document,         list.list,
                    list.issued,    list.next_update, envelope.payload, author.signature};
  QUORATE_CHECK(index_->put_list(rows, row, std::move(list), now_s_));
  // Only its batches made it look new. That cost a pass over all entries, so it counts as refused.
  if (handed == nullptr && !index_->of(author.root_id).has(document))
    return fail(Code::field_not_allowed, "number: newer lists have all that this one has");
  for (const auto& [hash, bytes] : brought) {
    offered_.erase(hash);
    // An older release may have taken a list of another root that names it.
    const auto names_it = [&, id = hash](const auto& one) {
      return one.first != author.root_id && one.second.names(id);
    };
    if (std::ranges::any_of(index_->roots(), names_it)) index_->count_batch(hash);
  }
  taken.is_new = true;
  return taken;
}

Result<Taken> HeldTrust::take_batch(const Envelope& envelope, const ByteArray<32>& client) {
  if (!envelope.signatures.empty())
    return fail(Code::malformed, "a batch has no signatures beside it");
  QUORATE_CHECK(statement::decode_batch(envelope.payload));
  QUORATE_CHECK(summary());
  const Hash hash = statement::batch_hash(envelope.payload);
  if (index_->batches().contains(hash)) return Taken{1, {}};
  if (std::ranges::none_of(index_->roots(),
                           [&](const auto& one) { return one.second.names(hash); })) {
    offered_.put(client, hash, envelope.payload);
    return Taken{1, {}};
  }
  Rows rows(*database_);
  begin_change();
  QUORATE_CHECK(index_->put_batch(rows, hash, envelope.payload));
  index_->count_batch(hash);
  return Taken{1, {}, true};
}

Status HeldTrust::heed(const ssh::PublicKey& list_root) {
  const std::optional<RootId> root_id = statement::root_id_of(list_root);
  if (!root_id) return fail(Code::key_not_allowed, "a revocation root has an Ed25519 or RSA key");
  QUORATE_TRY(const Summary* const known, summary());
  if (known->forgotten_roots.contains(*root_id))
    return fail(Code::field_not_allowed, "this node has forgotten that root's lists for good");
  // Also one that is heeded already gets its row: `bundle free` may drop the bundle that names it.
  if (!known->heeded_roots.contains(*root_id) && known->heeded_roots.size() >= most_heeded_roots)
    return fail(Code::too_large, "a node heeds at most 64 revocation roots");
  summary_.reset();
  return Rows(*database_).put_heeded({*root_id, list_root.blob(), false});
}

Result<bool> HeldTrust::forget_lists(const RootId& root_id) {
  QUORATE_TRY(const Summary* const known, summary());
  const auto heeded = known->heeded_roots.find(root_id);
  if (heeded == known->heeded_roots.end()) return false;
  Rows rows(*database_);
  QUORATE_CHECK(rows.put_heeded({root_id, heeded->second.blob(), true}));
  forget_index();
  QUORATE_CHECK(rows.drop_lists(root_id));
  return true;
}

Result<std::uint64_t> HeldTrust::free_list(const RootId& root_id) {
  forget_index();
  Rows rows(*database_);
  QUORATE_TRY(const std::vector<ListRow> newest, rows.lists(root_id));
  QUORATE_TRY(const std::vector<ListRow> kept, rows.kept_lists(root_id));
  QUORATE_TRY(const std::optional<std::string> name, rows.list_name(root_id));
  QUORATE_CHECK(rows.drop_lists(root_id));
  if (newest.empty()) return name ? 1U : 0U;
  // All nodes that hold the same lists keep the same one.
  const ListRow& row = *std::ranges::min_element(newest, {}, &ListRow::document);
  QUORATE_TRY(const RevocationContents list, statement::parse_revocation(row.payload));
  QUORATE_CHECK(rows.put_list_name(root_id, row.list));
  QUORATE_CHECK(rows.put_list(row, list.entries));
  // The dropped ones stay validly signed, and any client could bring them again.
  if (newest.size() + kept.size() > 1) QUORATE_CHECK(rows.put_freed_up_to(root_id, row.number));
  return newest.size() - 1 + kept.size();
}

}  // namespace quorate::node::trust
