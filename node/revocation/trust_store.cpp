// What is held, and who stands on it.

#include "node/revocation/trust_store.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/plant.h"
#include "node/revocation/verify.h"
#include "proto/encoding/labelled.h"
#include "proto/encoding/layout.h"
#include "proto/ssh/ssh_key.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/root_id.h"
#include "proto/statement/x509.h"

namespace quorate::revocation {
namespace {

std::optional<NewestList> newest_of(const ListIndex& index, const RootId& root_id) {
  const RootLists& lists = index.of(root_id);
  if (lists.newest.empty()) return std::nullopt;
  const std::size_t bytes = std::ranges::max_element(lists.newest, {}, &IndexedList::bytes)->bytes;
  return NewestList{root_id,
                    lists.newest.front().contents.list,
                    lists.number(),
                    lists.issued(),
                    lists.next_update(),
                    bytes};
}

Hash hash_of_lists(const ListIndex& index, const statement::ListRoots& trusted) {
  encoding::Writer all;
  for (const auto& [root_id, key] : trusted) {
    const RootLists& lists = index.of(root_id);
    std::set<Hash> documents;
    for (const IndexedList& list : lists.newest) documents.insert(list.document);
    for (const IndexedList& list : lists.kept) documents.insert(list.document);
    if (documents.empty()) continue;
    all.raw(root_id).u64(lists.number()).count(documents.size());
    for (const Hash& document : documents) all.raw(document);
  }
  return all.bytes().empty() ? Hash{} : encoding::hash("heeded", all.bytes());
}

// The older lists with an entry in force.
std::vector<const IndexedList*> binding_older(const RootLists& lists, std::uint64_t now_s) {
  std::vector<const IndexedList*> out;
  for (const IndexedList& list : lists.kept) {
    if (list.lost_until > now_s) out.push_back(&list);
  }
  return out;
}

Envelope envelope_of(ListRow row) {
  return {
      std::string(statement::revocation_type), std::move(row.payload), {std::move(row.signature)}};
}

Envelope envelope_of(BundleRow row) {
  return {std::string(statement::bundle_type), std::move(row.payload), std::move(row.signatures)};
}

Result<TrustStore::StoredDocument> stored_lists(Rows rows, const ListIndex& index,
                                                std::uint64_t now_s, const RootId& root_id,
                                                const TrustStore::Wanted& wanted) {
  const RootLists& lists = index.of(root_id);
  std::vector<const IndexedList*> candidates;
  if (wanted.number == 0) {
    for (const IndexedList& list : lists.newest) candidates.push_back(&list);
  } else {
    candidates = binding_older(lists, now_s);
  }
  TrustStore::StoredDocument holding{lists.number(), candidates.size()};
  if (wanted.document_index >= candidates.size()) return holding;
  QUORATE_TRY(ListRow row, rows.list(root_id, candidates[wanted.document_index]->document));
  holding.envelope = envelope_of(std::move(row));
  return holding;
}

Result<TrustStore::StoredDocument> stored_bundles(Rows rows, const TrustStore::Wanted& wanted) {
  QUORATE_TRY(const std::optional<BundleRow> newest, rows.newest_bundle());
  if (!newest) return TrustStore::StoredDocument{};
  const std::uint64_t version = wanted.number == 0 ? newest->version : wanted.number;
  QUORATE_TRY(std::optional<BundleRow> first, rows.bundle(version));
  QUORATE_TRY(std::optional<BundleRow> other, rows.split_bundle(version));
  TrustStore::StoredDocument holding{newest->version};
  for (std::optional<BundleRow>* row : {&first, &other}) {
    if (*row && holding.count++ == wanted.document_index)
      holding.envelope = envelope_of(std::move(**row));
  }
  return holding;
}

Status read_trusted_roots(Rows rows, const KnownRoots& roots, Summary& out) {
  for (const auto& [root_id, root] : roots) {
    if (root.purpose != statement::purpose(statement::Kind::revocation)) continue;
    QUORATE_TRY(ssh::PublicKey key, statement::ed25519_root(root_id));
    out.trusted_list_roots.emplace(root_id, std::move(key));
  }
  QUORATE_TRY(const std::vector<std::uint64_t> versions, rows.bundle_versions());
  for (const std::uint64_t version : versions) {
    QUORATE_TRY(const std::optional<BundleRow> row, rows.bundle(version));
    if (!row || out.trusted_list_roots.contains(row->list_root)) continue;
    QUORATE_TRY(const statement::BundleContents bundle, statement::parse_bundle(row->payload));
    out.trusted_list_roots.emplace(row->list_root, *bundle.find(bundle.revocation_root)->key);
  }
  QUORATE_TRY(const std::vector<TrustedRootRow> named, rows.trusted());
  for (const TrustedRootRow& row : named) {
    QUORATE_TRY(ssh::PublicKey key, ssh::PublicKey::parse(row.key));
    out.trusted_list_roots.erase(row.root_id);
    (row.is_forgotten ? out.forgotten_roots : out.trusted_list_roots)
        .emplace(row.root_id, std::move(key));
  }
  return Done{};
}

Status read_counting_list(Rows rows, const KnownRoots& roots, const ListIndex& index,
                          Summary& out) {
  QUORATE_TRY(const std::optional<BundleRow> bundle, rows.newest_bundle());
  if (bundle) out.counting = newest_of(index, bundle->list_root);
  if (out.counting && out.counting->list == bundle->list) return Done{};
  out.counting.reset();
  for (const auto& [root_id, key] : out.trusted_list_roots) {
    if (!out.counting && roots.contains(root_id)) out.counting = newest_of(index, root_id);
  }
  // Gateways go by the bundle's list, also while it has no number yet.
  for (const auto& [root_id, key] : out.trusted_list_roots) {
    if (!out.counting && !bundle) out.counting = newest_of(index, root_id);
  }
  return Done{};
}

}  // namespace

Result<TrustStore> TrustStore::open(sql::Database& database, const statement::Limits& limits) {
  Rows rows(database);
  QUORATE_CHECK(rows.create_tables());
  QUORATE_CHECK(verify(rows));
  // A disk that is full must not keep the node from starting, and nothing here reads those rows.
  if (!QUORATE_PLANTED(approval_binds)) (void)rows.drop_approved_entries();
  return TrustStore(database, limits);
}

void TrustStore::begin_change() {
  built_.forget_all();
  summary_.reset();
  change_ = Change{database_->begun(), database_->rolled_back()};
}

void TrustStore::forget_index() {
  begin_change();
  index_.reset();
}

void TrustStore::read_again() {
  forget_index();
  is_verified_ = false;
  damage_.reset();
  built_ = containers::
      BackgroundJobs();  // those of a failed turn were never run, and nothing may wait for them
}

Status TrustStore::verify_if_due() {
  if (is_verified_) return Done{};
  if (damage_) return Unexpected(*damage_);
  Rows rows(*database_);
  Status verified = verify(rows);
  is_verified_ = verified.has_value();
  if (verified || verified.error().code == Code::io) return verified;
  // Callers take any other code for the fault of what a client has brought.
  damage_ = Error{Code::io, verified.error().message};
  return Unexpected(*damage_);
}

Result<const Summary*> TrustStore::summary() {
  if (change_ && change_->rolled_back != database_->rolled_back()) {
    index_.reset();
    change_.reset();
  } else if (change_ && (change_->begun != database_->begun() || !database_->is_in_transaction())) {
    change_.reset();  // it was committed, and no later failure makes the node read all lists again
  }
  if (index_ && summary_ && summary_->rolled_back == database_->rolled_back()) return &*summary_;
  summary_.reset();
  if (!index_) {
    QUORATE_CHECK(verify_if_due());
    Rows rows(*database_);
    QUORATE_TRY(ListIndex read, ListIndex::read(rows));
    index_ = std::make_shared<ListIndex>(std::move(read));
  }
  Summary read;
  read.rolled_back = database_->rolled_back();
  QUORATE_CHECK(read_trusted_roots(Rows(*database_), roots_, read));
  QUORATE_CHECK(read_counting_list(Rows(*database_), roots_, *index_, read));
  read.trusted = hash_of_lists(*index_, read.trusted_list_roots);
  summary_ = std::move(read);
  return &*summary_;
}

Result<statement::ListRoots> TrustStore::trusted_list_roots() {
  QUORATE_TRY(const Summary* const known, summary());
  return known->trusted_list_roots;
}

Result<statement::ListRoots> TrustStore::forgotten_roots() {
  QUORATE_TRY(const Summary* const known, summary());
  return known->forgotten_roots;
}

Result<std::vector<NewestList>> TrustStore::newest_lists() {
  QUORATE_TRY(const Summary* const known, summary());
  std::vector<NewestList> out;
  for (const auto& [root_id, key] : known->trusted_list_roots) {
    if (auto list = newest_of(*index_, root_id)) out.push_back(*std::move(list));
  }
  return out;
}

Result<std::optional<NewestList>> TrustStore::counting_list() {
  QUORATE_TRY(const Summary* const known, summary());
  return known->counting;
}

Result<std::uint64_t> TrustStore::revocation() {
  QUORATE_TRY(const Summary* const known, summary());
  return known->counting ? known->counting->number : 0;
}

Result<References> TrustStore::references() {
  QUORATE_TRY(const std::optional<NewestList> list, counting_list());
  QUORATE_TRY(const std::optional<BundleRow> bundle, Rows(*database_).newest_bundle());
  References out;
  if (bundle) {
    out.bundle_version = bundle->version;
    out.bundle = bundle->hash;
    out.list = bundle->list;
  }
  if (list) {
    out.list = list->list;
    out.list_number = list->number;
  }
  return out;
}

Result<bool> TrustStore::list_is_stale(std::uint64_t now_s) {
  QUORATE_TRY(const Summary* const known, summary());
  return known->counting && now_s >= known->counting->next_update;
}

Result<bool> TrustStore::is_revoked(RevocationType type, std::string_view value) {
  QUORATE_TRY(const Summary* const known, summary());
  return std::ranges::any_of(known->trusted_list_roots, [&](const auto& root) {
    const RootLists& lists = index_->of(root.first);
    const statement::EntryExpiry ends = lists.entries.find(type, value);
    return now_s_ < ends.until || (ends.on_newest > 0 && now_s_ < lists.next_update());
  });
}

Result<std::map<std::string, std::uint64_t>> TrustStore::revoked_names() {
  QUORATE_TRY(const Summary* const known, summary());
  std::map<std::string, std::uint64_t> names;
  const auto add = [&](const IndexedList& list) {
    for (const RevocationEntry& entry : list.contents.entries) {
      if (!statement::is_certificate_entry(entry))
        names[entry.value] = std::max(names[entry.value], entry.until);
    }
  };
  for (const auto& root : known->trusted_list_roots) {
    std::ranges::for_each(index_->of(root.first).newest, add);
    std::ranges::for_each(index_->of(root.first).kept, add);
  }
  return names;
}

Result<Hash> TrustStore::trusted() {
  QUORATE_TRY(const Summary* const known, summary());
  return known->trusted;
}

Result<std::vector<statement::TrustRoot>> TrustStore::bundle_roots() {
  QUORATE_TRY(const std::optional<BundleRow> row, Rows(*database_).newest_bundle());
  if (!row) return std::vector<statement::TrustRoot>();
  QUORATE_TRY(statement::BundleContents bundle, statement::parse_bundle(row->payload));
  return std::move(bundle.roots);
}

Result<BundleState> TrustStore::bundle_state() {
  Rows rows(*database_);
  QUORATE_TRY(const std::optional<BundleRow> newest, rows.newest_bundle());
  if (!newest) return BundleState{};
  QUORATE_TRY(const std::optional<std::uint64_t> split, rows.split());
  return BundleState{newest->version, newest->expires, split.value_or(0)};
}

Status TrustStore::check_revoked(const Statement& statement,
                                 const statement::RequestId& request_id) {
  QUORATE_TRY(const Hash lists, trusted());
  if (lists == Hash{}) return Done{};
  struct Mentioned {
    RevocationType type;
    std::string value;
    const char* what;
  };
  std::vector<Mentioned> mentioned = {
      {RevocationType::request, to_hex(request_id), "this request"}};
  if (const auto* certificate = std::get_if<statement::SshCertificate>(&statement.body)) {
    QUORATE_TRY(const ssh::PublicKey subject, ssh::PublicKey::parse(certificate->subject));
    mentioned.push_back({RevocationType::key, subject.fingerprint(), "the subject key"});
    mentioned.push_back(
        {RevocationType::serial,
         to_hex(statement.root_id) + ":" + std::to_string(serial_of(statement, request_id)),
         "the certificate's serial"});
  }
  if (const x509::Holder* holder = holder_of(statement)) {
    QUORATE_TRY(const ssh::PublicKey subject, ssh::PublicKey::parse(holder->key));
    mentioned.push_back({RevocationType::key, subject.fingerprint(), "the subject key"});
  }
  if (is_x509(statement.kind)) {
    mentioned.push_back({RevocationType::person,
                         statement::entry_value(statement.root_id, request_id),
                         "the certificate's serial"});
  }
  if (const auto* access = std::get_if<statement::Access>(&statement.body)) {
    QUORATE_TRY(const statement::AccessPayload payload, statement::parse_access(access->payload));
    if (payload.cnf_type == statement::AccessPayload::Confirmation::ssh) {
      mentioned.push_back({RevocationType::key, payload.cnf, "the key in cnf.ssh"});
    }
    mentioned.push_back({RevocationType::person, payload.sub_id, "the person in sub.id"});
  }
  for (const Mentioned& item : mentioned) {
    QUORATE_TRY(const bool stands_there, is_revoked(item.type, item.value));
    if (stands_there) {
      return fail(Code::revoked,
                  std::string(item.what) + " is on this node's newest revocation list");
    }
  }
  return Done{};
}

Result<TrustStore::StoredDocument> TrustStore::find_document(const Wanted& wanted) {
  if (wanted.type == statement::bundle_type) {
    if (!wanted.root.empty())
      return fail(Code::malformed,
                  "the client's download request for a trust bundle must not name a root; this is "
                  "a bug in the client");
    return stored_bundles(Rows(*database_), wanted);
  }
  const bool is_batch = wanted.type == statement::batch_type;
  if (wanted.type != statement::revocation_type && !is_batch)
    return fail(Code::unknown_kind,
                "the client asked for an unknown type of document: only revocation lists, batches "
                "and bundles are held");
  Hash id{};
  if (wanted.root.size() != id.size() || wanted.number > (is_batch ? 0 : 1)) {
    return fail(Code::malformed,
                "the client's download request is malformed: a list needs its root's 32-byte id "
                "and number 0 or 1, a batch its hash and number 0");
  }
  std::copy(wanted.root.begin(), wanted.root.end(), id.begin());
  QUORATE_CHECK(summary());
  if (!is_batch) return stored_lists(Rows(*database_), *index_, now_s_, id, wanted);
  if (!index_->batches().contains(id)) return StoredDocument{};
  if (wanted.document_index > 0) return StoredDocument{1, 1};
  QUORATE_TRY(std::optional<Bytes> batch, Rows(*database_).batch(id));
  return StoredDocument{1, 1, Envelope{wanted.type, std::move(batch).value_or(Bytes()), {}}};
}

Result<std::vector<Envelope>> TrustStore::all_that_binds() {
  Rows rows(*database_);
  std::vector<Envelope> out;
  QUORATE_TRY(const std::vector<std::uint64_t> versions, rows.bundle_versions());
  for (const std::uint64_t version : versions) {
    QUORATE_TRY(std::optional<BundleRow> row, rows.bundle(version));
    if (row) out.push_back(envelope_of(*std::move(row)));
  }
  // After the whole chain, since a node that has seen a split takes no further bundle.
  QUORATE_TRY(const std::optional<std::uint64_t> split, rows.split());
  QUORATE_TRY(std::optional<BundleRow> rival, rows.split_bundle(split.value_or(0)));
  if (rival) out.push_back(envelope_of(*std::move(rival)));

  QUORATE_TRY(const Summary* const known, summary());
  std::set<Hash> batches;
  for (const auto& [root_id, key] : known->trusted_list_roots) {
    std::vector<const IndexedList*> binding = binding_older(index_->of(root_id), now_s_);
    for (const IndexedList& list : index_->of(root_id).newest) binding.push_back(&list);
    for (const IndexedList* list : binding) {
      for (const statement::BatchName& name : list->batches) {
        if (!batches.insert(name.hash).second) continue;
        QUORATE_TRY(std::optional<Bytes> batch, rows.batch(name.hash));
        if (batch) out.push_back({std::string(statement::batch_type), *std::move(batch), {}});
      }
      QUORATE_TRY(ListRow row, rows.list(root_id, list->document));
      out.push_back(envelope_of(std::move(row)));
    }
  }
  return out;
}

}  // namespace quorate::revocation
