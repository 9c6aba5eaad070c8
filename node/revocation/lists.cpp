// Revocation lists and batches: those that clients bring, the operator's word about them, and which
// list this node signs next.

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/plant.h"
#include "node/revocation/list_index.h"
#include "node/revocation/trust_store.h"
#include "proto/statement/root_id.h"
#include "proto/statement/x509.h"

namespace quorate::revocation {

using statement::Entries;
using statement::EntryExpiry;
using statement::RevocationContents;

namespace {

// Whether an older list has anything that the held ones lack, and that would be kept.
bool is_worth_keeping(const RootLists& stored, const RevocationContents& list,
                      std::uint64_t now_s) {
  std::uint64_t lost_until = 0;
  for (const RevocationEntry& entry : list.entries) {
    const auto batch = batch_in(entry);
    const bool is_known = batch ? stored.names(batch->hash)
                                : stored.entries.find(entry.type, entry.value).until >= entry.until;
    if (!is_known) lost_until = std::max(lost_until, entry.until);
  }
  const auto is_preferred = [&](const IndexedList& older) {
    return older.lost_until >= lost_until && older.lost_until <= now_s;
  };
  return lost_until > 0 && static_cast<std::size_t>(std::ranges::count_if(
                               stored.kept, is_preferred)) < ended_lists_retained;
}

Status check_capacity_for(const RootLists& stored, const RevocationContents& list) {
  constexpr std::size_t max_kept = 256 + ended_lists_retained;
  if (list.number == stored.number() && stored.newest.size() >= lists_of_one_number_limit)
    return fail(Code::list_full, "number: this node already holds " +
                                     std::to_string(lists_of_one_number_limit) +
                                     " revocation lists of number " + std::to_string(list.number) +
                                     ", which is the limit; `quorate revoke --renew` merges them");
  if (list.number < stored.number() && stored.kept.size() >= max_kept)
    return fail(Code::list_full, "number: this node already keeps " + std::to_string(max_kept) +
                                     " older revocation lists with entries that newer ones lack, "
                                     "which is the limit; `quorate revoke --renew` merges them");
  return Done{};
}

Status check_list_name(Rows rows, const KnownRoots& roots, const RootId& root_id,
                       const std::string& called) {
  QUORATE_TRY(const std::optional<BundleRow> bundle, rows.newest_bundle());
  if (bundle && bundle->list_root == root_id && !roots.contains(root_id) && bundle->list != called)
    return fail(Code::field_not_allowed,
                "list: the revocation list has the wrong name; the trust bundle's list is called " +
                    bundle->list);
  QUORATE_TRY(const std::optional<std::string> name, rows.list_name(root_id));
  if (name && *name != called)
    return fail(
        Code::field_not_allowed,
        "list: the revocation list has the wrong name; this root's list is called " + *name);
  return Done{};
}

Result<statement::Author> author_of(const Summary& known, const Envelope& envelope) {
  auto author =
      statement::find_author(known.trusted_list_roots, envelope.payload, envelope.signatures);
  if (!author) {
    if (statement::find_author(known.forgotten_roots, envelope.payload, envelope.signatures))
      return fail(Code::unknown_root,
                  "this node's operator has told it to forget this root's lists (`quorate-node "
                  "list forget`); revoke under another root");
    if (known.trusted_list_roots.empty())
      return fail(Code::unknown_root,
                  "this node does not trust any revocation root; its operator can add one with "
                  "`quorate-node list trust`");
    return fail(Code::signature_invalid,
                "the revocation list is not signed by a trusted revocation root; the node's "
                "operator can trust its root with `quorate-node list trust`");
  }
  return *std::move(author);
}

constexpr std::size_t roots_that_fit = 5;  // with as many certificates as one root may have

Unexpected<Error> wrong_list(std::string reason) {
  return fail(Code::field_not_allowed, std::move(reason));
}

std::string entry_text(const RevocationEntry& entry) {
  return std::string(name(entry.type)) + " " + entry.value;
}

Status check_follows_newest(const RootLists& own, const RevocationContents& proposed,
                            std::uint64_t now_s) {
  const std::uint64_t stored_number = own.number();
  if (proposed.number != stored_number + 1) {
    return wrong_list("number: the new revocation list has number " +
                      std::to_string(proposed.number) + ", but this node holds list " +
                      std::to_string(stored_number) +
                      (proposed.number > stored_number
                           ? "; publish the lists in between first"
                           : "; the next one is " + std::to_string(stored_number + 1)));
  }
  for (const IndexedList& before : own.newest) {
    const bool is_ahead =
        before.contents.issued > now_s + statement::ahead_s && !QUORATE_PLANTED(clock_blocks_lists);
    if (proposed.issued < before.contents.issued && !is_ahead)
      return wrong_list("issued: the new revocation list is dated " +
                        statement::utc(proposed.issued) + ", before list " +
                        std::to_string(stored_number) + " (" +
                        statement::utc(before.contents.issued) + "); check the requester's clock");
  }
  return Done{};
}

Status check_nothing_is_lost(const Entries& stored, const Entries& proposed, std::uint64_t issued) {
  const auto lost = stored.select(proposed, [&](EntryExpiry before, EntryExpiry now) {
    return before.until > issued && now.until < statement::until_on_list(before.until, issued);
  });
  if (lost.empty()) return Done{};
  const RevocationEntry& entry = lost.front();
  if (const auto batch = batch_in(entry)) return statement::missing_batch(batch->hash);
  const std::string until = std::to_string(entry.until);
  if (proposed.find(entry.type, entry.value).until == 0)
    return wrong_list(
        "entries: " + entry_text(entry) +
        " is missing from the new revocation list; it must stay listed until Unix time " + until);
  return wrong_list("entries: until of " + entry_text(entry) + " is Unix time " + until +
                    " at this node, and a new revocation list can't end a revocation earlier");
}

// The bytes of the payload count here, so the name of a batch is an entry and its certificates are
// none.
Status check_capacity(const RootLists& own, const RevocationContents& proposed, std::size_t bytes,
                      const statement::Limits& limits) {
  std::set<std::pair<RevocationType, std::string_view>> stored;
  for (const auto* lists : {&own.newest, &own.kept}) {
    for (const IndexedList& list : *lists) {
      for (const RevocationEntry& entry : list.contents.entries)
        stored.emplace(entry.type, entry.value);
    }
  }
  std::size_t added = 0;
  for (const RevocationEntry& entry : proposed.entries) {
    if (stored.contains({entry.type, entry.value}) || is_clock_mark(entry)) continue;
    added += statement::size_on_list(entry);
    const bool is_certificate =
        statement::is_certificate_entry(entry) && !QUORATE_PLANTED(no_room_for_people);
    const std::size_t capacity =
        is_certificate ? limits.bytes_with_certificates : limits.bytes_with_others;
    if (bytes <= capacity) continue;
    return fail(Code::list_full,
                "the revocation list would have " + std::to_string(bytes) +
                    " bytes, but the limit for a list that adds " + entry_text(entry) + " is " +
                    std::to_string(capacity) +
                    "; `quorate revoke --renew --batch` moves X.509 certificates out of the list");
  }
  if (added <= limits.added_bytes) return Done{};
  return wrong_list("entries: the revocation list's entries that are new to this node take " +
                    std::to_string(added) + " bytes, and " + std::to_string(limits.added_bytes) +
                    " is the limit for one list: add them in several lists, one after the other");
}

Status check_counts(const Entries& proposed, const std::vector<RevocationEntry>& added,
                    std::uint64_t now_s, const statement::Limits& limits) {
  std::set<RootId> growing;
  for (const RevocationEntry& entry : added) {
    if (const auto certificate = certificate_in(entry)) growing.insert(certificate->root_id);
  }
  // Any 32 bytes pass as a root's id, and a certificate that has ended takes memory too.
  std::size_t of_all_roots = 0;
  for (const auto& [root_id, of_root] : proposed.certificates()) of_all_roots += of_root.size();
  const std::size_t max_total = roots_that_fit * limits.certificates_of_a_root;
  if (!growing.empty() && of_all_roots > max_total) {
    return fail(Code::list_full, "a revocation list and its batches may have at most " +
                                     std::to_string(max_total) +
                                     " certificates, of all roots together; wait until some expire "
                                     "and a renewed list drops them, or replace the root");
  }
  for (const RootId& root_id : growing) {
    if (proposed.count_certificates(root_id, now_s) <= limits.certificates_of_a_root) continue;
    return fail(
        Code::list_full,
        "at most " + std::to_string(limits.certificates_of_a_root) + " certificates of root " +
            to_hex(root_id) +
            " can be revoked at a time; wait until some of those expire, or replace the root");
  }
  return Done{};
}

Status check_approved_entries(Rows& rows, const RootId& root_id, const Entries& proposed,
                              std::uint64_t issued) {
  QUORATE_TRY(const std::vector<EntryRow> known, rows.entries(root_id));
  Entries approved;
  for (const EntryRow& row : known) {
    if (row.listed == 0 && !batch_in(row.entry)) approved.add(row.entry, {}, Entries::Age::older);
  }
  return check_nothing_is_lost(approved, proposed, issued);
}

Result<statement::Batches> batches_of(const ListIndex& index, const OfferedBatches& offered,
                                      const RootLists& own, const RevocationContents& proposed) {
  statement::Batches batches;
  std::size_t count = 0;
  for (const RevocationEntry& entry : proposed.entries) {
    const auto name = batch_in(entry);
    if (!name) continue;
    if (++count > statement::max_batches_per_list)
      return fail(Code::list_full,
                  "a revocation list may name at most 256 batches; a batch can be dropped once all "
                  "of its certificates have expired, or have moved to another batch");
    std::shared_ptr<const statement::Batch> batch;
    if (const auto stored = index.batches().find(name->hash); stored != index.batches().end()) {
      batch = stored->second;
    } else if (const Bytes* bytes = offered.find(name->hash)) {
      QUORATE_TRY(statement::Batch read, statement::decode_batch(*bytes));
      batch = std::make_shared<const statement::Batch>(std::move(read));
    } else if (own.entries.find(entry.type, entry.value).until >= entry.until) {
      continue;  // an older release took the list that named it first
    } else {
      return statement::missing_batch(name->hash);
    }
    const RevocationEntry right = entry_of(*batch, name->hash);
    if (right.value != entry.value || right.until != entry.until)
      return wrong_list("entries: " + entry.value +
                        " on the revocation list does not match its batch's root or expiry");
    batches.emplace(name->hash, std::move(batch));
  }
  return batches;
}

// While a held list is ahead of the clock, the mark must end a second after that list was issued.
// At no other time may a list bring it: it would raise the numbers of CRLs at will.
Status check_clock_mark(const ListIndex& index, std::uint64_t now_s,
                        const statement::ListRoots& trusted, const Entries& proposed, bool is_new) {
  std::uint64_t ahead = 0;
  for (const auto& [root_id, key] : trusted) {
    const RootLists& lists = index.of(root_id);
    for (const auto* group : {&lists.newest, &lists.kept}) {
      for (const IndexedList& list : *group) ahead = std::max(ahead, list.contents.issued);
    }
  }
  const std::uint64_t until = proposed.find(RevocationType::person, statement::clock_mark).until;
  if (ahead <= now_s + statement::ahead_s) {
    if (!is_new) return Done{};
    return wrong_list(
        "entries: the revocation list adds the marker X509:CLOCK, which is allowed only while this "
        "node holds a list that is dated in the future");
  }
  if (is_new ? until == ahead + 1 : until > ahead) return Done{};
  return wrong_list("entries: this node holds a revocation list issued at Unix time " +
                    std::to_string(ahead) +
                    ", ahead of its clock, so the next list needs an X509:CLOCK entry that ends "
                    "one second after that");
}

}  // namespace

Result<Taken> TrustStore::take_list(const Envelope& envelope, const HandedBatches* handed) {
  QUORATE_TRY(RevocationContents list, statement::parse_revocation(envelope.payload));
  QUORATE_TRY(const Summary* const known, summary());
  QUORATE_TRY(const statement::Author author, author_of(*known, envelope));
  const RootLists& stored = index_->of(author.root_id);
  // The givers are bound by this list, so its name counts for more than one that was only expected.
  if (handed == nullptr || !stored.newest.empty())
    QUORATE_CHECK(check_list_name(Rows(*database_), roots_, author.root_id, list.list));
  // A list that is never past its next update would never have to be renewed.
  QUORATE_CHECK(statement::check_times(list));
  const Hash document = statement::list_document(envelope.payload);
  Taken result{std::max(stored.number(), list.number), {}};
  if (stored.has(document) ||
      (list.number < stored.number() && !is_worth_keeping(stored, list, now_s_)))
    return result;
  Rows rows(*database_);
  QUORATE_TRY(const std::uint64_t freed, rows.freed_up_to(author.root_id));
  if (list.number <= freed) {
    if (handed != nullptr) return result;
    return fail(Code::list_full,
                "this node accepts no more revocation lists of this root up to number " +
                    std::to_string(freed) +
                    ": its operator dropped them with `quorate-node list free`; only a list with a "
                    "higher number is accepted");
  }
  // What a hand-over brings is in force at the giver, and must not be lost.
  if (handed == nullptr) QUORATE_CHECK(check_capacity_for(stored, list));
  if (list.number == stored.number()) {
    result.alarm = "root " + to_hex(author.root_id) + " signed two lists of number " +
                   std::to_string(list.number) + ", documents " +
                   to_hex(stored.newest.front().document) + " and " + to_hex(document) +
                   "; the entries of both are revoked, and the next list merges them";
  }

  std::map<Hash, const Bytes*> incoming;
  std::set<Hash> unstored;
  for (const statement::BatchName& name : batches_named(list)) {
    if (index_->batches().contains(name.hash)) continue;
    const bool is_handed = handed != nullptr && handed->contains(name.hash);
    const Bytes* bytes = is_handed ? &handed->at(name.hash) : offered_.find(name.hash);
    if (bytes != nullptr || !stored.names(name.hash)) incoming.emplace(name.hash, bytes);
    if (unstored.size() < statement::max_batches_per_list) unstored.insert(name.hash);
  }
  for (const auto& [hash, bytes] : incoming) {
    if (bytes != nullptr) continue;
    offered_.await(author.root_id, std::move(unstored));
    return statement::missing_batch(hash);
  }

  begin_change();
  for (const auto& [hash, bytes] : incoming) QUORATE_CHECK(index_->put_batch(rows, hash, *bytes));
  QUORATE_CHECK(rows.put_list_name(author.root_id, list.list));
  const ListRow row{author.root_id, list.number,      document,         list.list,
                    list.issued,    list.next_update, envelope.payload, author.signature};
  QUORATE_CHECK(index_->put_list(rows, row, std::move(list), now_s_));
  // Only its batches made it look new. That cost a pass over all entries, so it counts as refused.
  if (handed == nullptr && !index_->of(author.root_id).has(document))
    return fail(
        Code::field_not_allowed,
        "number: this revocation list is obsolete: newer lists already have all of its entries");
  for (const auto& [hash, bytes] : incoming) {
    offered_.erase(hash);
    // An older release may have taken a list of another root that names it.
    const auto names_it = [&, id = hash](const auto& entry) {
      return entry.first != author.root_id && entry.second.names(id);
    };
    if (std::ranges::any_of(index_->roots(), names_it)) index_->count_batch(hash);
  }
  result.is_new = true;
  return result;
}

Result<Taken> TrustStore::take_batch(const Envelope& envelope, const ByteArray<32>& client) {
  if (!envelope.signatures.empty())
    return fail(Code::malformed,
                "the client uploaded a batch of revoked certificates with signatures, but only the "
                "list that names it is signed; this is a bug in the client");
  QUORATE_CHECK(statement::decode_batch(envelope.payload));
  QUORATE_CHECK(summary());
  const Hash hash = statement::batch_hash(envelope.payload);
  if (index_->batches().contains(hash)) return Taken{1, {}};
  if (std::ranges::none_of(index_->roots(),
                           [&](const auto& entry) { return entry.second.names(hash); })) {
    offered_.put(client, hash, envelope.payload);
    return Taken{1, {}};
  }
  Rows rows(*database_);
  begin_change();
  QUORATE_CHECK(index_->put_batch(rows, hash, envelope.payload));
  index_->count_batch(hash);
  return Taken{1, {}, true};
}

Status TrustStore::trust_list_root(const ssh::PublicKey& list_root) {
  const std::optional<RootId> root_id = statement::root_id_of(list_root);
  if (!root_id)
    return fail(Code::key_not_allowed, "a revocation root must have an Ed25519 or RSA key");
  QUORATE_TRY(const Summary* const known, summary());
  if (known->forgotten_roots.contains(*root_id))
    return fail(Code::field_not_allowed,
                "this node has forgotten that root's revocation lists for good (`quorate-node list "
                "forget`); use another revocation root");
  // Also one that is trusted already gets its row: `bundle free` may drop the bundle that names it.
  if (!known->trusted_list_roots.contains(*root_id) &&
      known->trusted_list_roots.size() >= max_trusted_roots)
    return fail(Code::too_large,
                "a node can trust at most 64 revocation roots; `quorate-node list forget` drops "
                "one, but for good, and what only its lists revoke is then no longer refused");
  summary_.reset();
  return Rows(*database_).put_trusted({*root_id, list_root.blob(), false});
}

Result<bool> TrustStore::forget_lists(const RootId& root_id) {
  QUORATE_TRY(const Summary* const known, summary());
  const auto trusted = known->trusted_list_roots.find(root_id);
  if (trusted == known->trusted_list_roots.end()) return false;
  Rows rows(*database_);
  QUORATE_CHECK(rows.put_trusted({root_id, trusted->second.blob(), true}));
  forget_index();
  QUORATE_CHECK(rows.drop_lists(root_id));
  return true;
}

Result<std::uint64_t> TrustStore::free_list(const RootId& root_id) {
  forget_index();
  Rows rows(*database_);
  QUORATE_TRY(const std::vector<ListRow> newest, rows.lists(root_id));
  QUORATE_TRY(const std::vector<ListRow> older_rows, rows.retained_lists(root_id));
  QUORATE_TRY(const std::optional<std::string> name, rows.list_name(root_id));
  QUORATE_CHECK(rows.drop_lists(root_id));
  if (newest.empty()) return name ? 1U : 0U;
  // All nodes that hold the same lists keep the same one.
  const ListRow& row = *std::ranges::min_element(newest, {}, &ListRow::document);
  QUORATE_TRY(const RevocationContents list, statement::parse_revocation(row.payload));
  QUORATE_CHECK(rows.put_list_name(root_id, row.list));
  QUORATE_CHECK(rows.put_list(row, list.entries));
  // The dropped ones stay validly signed, and any client could bring them again.
  if (newest.size() + older_rows.size() > 1)
    QUORATE_CHECK(rows.put_freed_up_to(root_id, row.number));
  return newest.size() - 1 + older_rows.size();
}

// Which revocation list this node signs next: docs/protocol/lists-and-bundles.md.

Result<std::vector<RevocationEntry>> TrustStore::check_list(const Statement& statement) {
  const Bytes& payload = std::get<statement::RevocationList>(statement.body).payload;
  QUORATE_TRY(const RevocationContents list, statement::parse_revocation(payload));
  Rows rows(*database_);
  QUORATE_TRY(const Summary* const known, summary());
  if (known->forgotten_roots.contains(statement.root_id))
    return wrong_list(
        "this node's operator has told it to forget the lists of this root (`quorate-node list "
        "forget`); revoke under another root");
  QUORATE_TRY(const std::optional<std::string> name, rows.list_name(statement.root_id));
  if (name && *name != list.list)
    return wrong_list("list: the revocation list has the wrong name; this root's list is called " +
                      *name);
  const RootLists& own = index_->of(statement.root_id);
  if (own.has(statement::list_document(payload))) return std::vector<RevocationEntry>();
  QUORATE_CHECK(check_follows_newest(own, list, now_s_));

  QUORATE_TRY(const statement::Batches batches, batches_of(*index_, offered_, own, list));
  Entries proposed;
  proposed.add(list.entries, batches, Entries::Age::newest);
  QUORATE_CHECK(check_nothing_is_lost(own.entries, proposed, list.issued));
  if (QUORATE_PLANTED(approval_binds))
    QUORATE_CHECK(check_approved_entries(rows, statement.root_id, proposed, list.issued));

  // An entry that has ended is in force again as long as it stands on the newest list.
  // `issued` is the requester's word, so this node's clock has a say too.
  const std::uint64_t ended_s =
      std::max(list.issued, now_s_ - std::min(now_s_, statement::ahead_s));
  const bool is_overdue = now_s_ >= own.next_update();
  const auto is_new = [&](EntryExpiry wanted, EntryExpiry stored) {
    return wanted.until > stored.until ||
           (wanted.until <= ended_s && (stored.on_newest == 0 || is_overdue));
  };
  std::vector<RevocationEntry> added = proposed.select(own.entries, is_new);
  for (const auto& [root_id, key] : known->trusted_list_roots) {
    if (root_id == statement.root_id) continue;
    const Entries& root_entries = index_->of(root_id).entries;
    std::erase_if(added, [&](const RevocationEntry& entry) {
      return entry.until > ended_s &&
             root_entries.find(entry.type, entry.value).until >= entry.until;
    });
  }
  QUORATE_CHECK(check_clock_mark(*index_, now_s_, known->trusted_list_roots, proposed,
                                 std::erase_if(added, statement::is_clock_mark) > 0));
  QUORATE_CHECK(check_capacity(own, list, payload.size(), limits_));
  QUORATE_CHECK(check_counts(proposed, added, now_s_, limits_));
  return added;
}

}  // namespace quorate::revocation
