// What is held, and who stands on it.

#include "node/trust/held_trust.h"

#include <algorithm>

#include "crypto/base/hex.h"
#include "node/trust/rows.h"
#include "node/trust/verify.h"
#include "proto/layout/labelled.h"
#include "proto/layout/writer.h"
#include "proto/ssh/ssh_key.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/dsse.h"
#include "proto/statement/x509.h"

namespace quorate::node::trust {

namespace {

Result<std::optional<CountingList>> list_of(Rows& rows, const RootId& root_id) {
  QUORATE_TRY(const std::optional<Newest> newest, rows.newest_list(root_id));
  if (!newest) return std::optional<CountingList>();
  QUORATE_TRY(const std::optional<std::string> list, rows.list_name(root_id));
  if (!list) return fail(Code::io, "a held list of a root without its name");
  return std::optional<CountingList>(
      CountingList{root_id, *list, newest->number, newest->issued, newest->next_update});
}

}  // namespace

Result<HeldTrust> HeldTrust::open(store::Database& database) {
  Rows rows(database);
  QUORATE_CHECK(rows.create_tables());
  QUORATE_CHECK(verify(rows));
  return HeldTrust(database);
}

Result<const HeldTrust::Summary*> HeldTrust::summary() {
  if (summary_ && summary_->rolled_back == database_->rolled_back()) return &*summary_;
  QUORATE_TRY(auto counting, read_counting_list());
  QUORATE_TRY(auto roots, read_heeded_roots());
  QUORATE_TRY(const Hash lists, read_heeded(roots));
  summary_ = Summary{database_->rolled_back(), std::move(counting), std::move(roots), lists};
  return &*summary_;
}

Result<std::optional<CountingList>> HeldTrust::counting_list() {
  QUORATE_TRY(const Summary* const known, summary());
  return known->counting;
}

Result<std::optional<CountingList>> HeldTrust::read_counting_list() {
  Rows rows(*database_);
  QUORATE_TRY(const std::optional<BundleRow> bundle, rows.newest_bundle());
  if (bundle) {
    QUORATE_TRY(auto named, list_of(rows, bundle->list_root));
    if (named && named->list == bundle->list) return named;
  }
  for (const auto& [root_id, root] : roots_) {
    if (root.purpose != statement::purpose(statement::Kind::revocation)) continue;
    QUORATE_TRY(auto own, list_of(rows, root_id));
    if (own) return own;
  }
  return std::optional<CountingList>();
}

Result<std::uint64_t> HeldTrust::revocation() {
  QUORATE_TRY(const std::optional<CountingList> list, counting_list());
  return list ? list->number : 0;
}

Result<References> HeldTrust::references() {
  QUORATE_TRY(const std::optional<CountingList> list, counting_list());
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

Result<bool> HeldTrust::list_is_stale(std::uint64_t now_s) {
  QUORATE_TRY(const std::optional<CountingList> list, counting_list());
  return list && now_s >= list->next_update;
}

Result<std::set<RootId>> HeldTrust::read_heeded_roots() {
  QUORATE_TRY(const std::optional<BundleRow> bundle, Rows(*database_).newest_bundle());
  std::set<RootId> out;
  if (bundle) out.insert(bundle->list_root);
  for (const auto& [root_id, root] : roots_) {
    if (root.purpose == statement::purpose(statement::Kind::revocation)) out.insert(root_id);
  }
  return out;
}

Result<bool> HeldTrust::is_revoked(RevocationType type, std::string_view value) {
  Rows rows(*database_);
  QUORATE_TRY(const Summary* const known, summary());
  for (const RootId& root_id : known->heeded_roots) {
    QUORATE_TRY(const bool is_listed, rows.is_listed(root_id, type, value));
    if (is_listed) return true;
  }
  return false;
}

Result<Hash> HeldTrust::heeded() {
  QUORATE_TRY(const Summary* const known, summary());
  return known->heeded;
}

Result<Hash> HeldTrust::read_heeded(const std::set<RootId>& heeded) {
  Rows rows(*database_);
  layout::Writer lists;
  for (const RootId& root_id : heeded) {
    QUORATE_TRY(const std::vector<ListRow> held, rows.lists(root_id));
    std::set<Hash> documents;
    for (const ListRow& row : held) documents.insert(row.document);
    if (held.empty()) continue;
    lists.raw(root_id).u64(held.front().number).count(documents.size());
    for (const Hash& document : documents) lists.raw(document);
  }
  const Bytes bytes = std::move(lists).bytes();
  return bytes.empty() ? Hash{} : layout::hash("heeded", bytes);
}

Status HeldTrust::check_revoked(const Statement& statement,
                                const statement::RequestId& request_id) {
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

Result<HeldTrust::Held> HeldTrust::held(const Wanted& wanted) {
  if (wanted.type == statement::bundle_type) {
    if (!wanted.root.empty()) return fail(Code::malformed, "bundles are of no root");
    return held_bundles(wanted.number);
  }
  if (wanted.type != statement::revocation_type) {
    return fail(Code::unknown_kind, "only revocation lists and bundles are held");
  }
  RootId root_id{};
  if (wanted.root.size() != root_id.size() || wanted.number != 0) {
    return fail(Code::malformed, "a list is asked for by its root's id, 32 bytes, and number 0");
  }
  std::copy(wanted.root.begin(), wanted.root.end(), root_id.begin());
  return held_lists(root_id);
}

Result<HeldTrust::Held> HeldTrust::held_lists(const RootId& root_id) {
  QUORATE_TRY(std::vector<ListRow> rows, Rows(*database_).lists(root_id));
  Held held;
  for (ListRow& row : rows) {
    held.newest = std::max(held.newest, row.number);
    held.envelopes.push_back({std::string(statement::revocation_type),
                              std::move(row.payload),
                              {std::move(row.signature)}});
  }
  return held;
}

Result<HeldTrust::Held> HeldTrust::held_bundles(std::uint64_t version) {
  Rows rows(*database_);
  QUORATE_TRY(std::optional<BundleRow> newest, rows.newest_bundle());
  if (!newest) return Held{};
  Held held{newest->version};
  const auto add = [&](std::optional<BundleRow> row) {
    if (!row) return;
    held.envelopes.push_back(
        {std::string(statement::bundle_type), std::move(row->payload), std::move(row->signatures)});
  };
  const std::uint64_t wanted = version == 0 ? newest->version : version;
  QUORATE_TRY(std::optional<BundleRow> first, rows.bundle(wanted));
  add(std::move(first));
  QUORATE_TRY(std::optional<BundleRow> other, rows.split_bundle(wanted));
  add(std::move(other));
  return held;
}

}  // namespace quorate::node::trust
