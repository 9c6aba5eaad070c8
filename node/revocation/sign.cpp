// Which access statements and bundles this node may sign, and what it remembers of what it approved.

#include "crypto/base/plant.h"
#include "node/revocation/held_trust.h"
#include "node/revocation/rows.h"
#include "proto/statement/access_payload.h"

namespace quorate::node::trust {

using statement::BundleContents;
using statement::Kind;
using statement::RevocationContents;

namespace {

Unexpected<Error> not_allowed(std::string why) {
  return fail(Code::field_not_allowed, std::move(why));
}

// A chain of which two bundles claim one place proves nothing any more.
Status check_no_split(Rows& rows) {
  QUORATE_TRY(const std::optional<std::uint64_t> split, rows.split());
  if (!split) return Done{};
  return not_allowed("bundle: two bundles of version " + std::to_string(*split) +
                     " were published; the operator decides with `quorate-node bundle free`");
}

Status check_access(HeldTrust& held_trust, Rows& rows, const Statement& statement) {
  QUORATE_TRY(const statement::AccessPayload payload,
              statement::parse_access(std::get<statement::Access>(statement.body).payload));
  QUORATE_CHECK(check_no_split(rows));
  QUORATE_TRY(const std::optional<NewestList> held, held_trust.counting_list());
  if (held) {
    const bool is_newest = payload.rev_number == held->number;
    // Written before its requester could know of the newest, by which he is judged here all the
    // same. Only of the list before it is known when it was followed up.
    const bool was_newest = payload.rev_number + 1 == held->number &&
                            payload.iat <= held->issued + statement::list_delivery_s;
    if (payload.rev_list == held->list && (is_newest || was_newest)) return Done{};
    return not_allowed("rev: this node's newest list is " + held->list + " " +
                       std::to_string(held->number));
  }
  if (payload.rev_number != 0) {
    return not_allowed("rev.number: this node holds no revocation list, so it must be 0");
  }
  QUORATE_TRY(const std::optional<BundleRow> bundle, rows.newest_bundle());
  if (bundle && payload.rev_list != bundle->list) {
    return not_allowed("rev.list: the bundle's list is called " + bundle->list);
  }
  return Done{};
}

// Where in the chain it would stand.
Status check_place(Rows& rows, const BundleContents& asked, const Hash& hash) {
  const std::string version = std::to_string(asked.version);
  QUORATE_TRY(const std::optional<BundleRow> same, rows.bundle(asked.version));
  if (same) {
    if (same->hash == hash) return Done{};
    return not_allowed("version: this node holds another bundle of version " + version);
  }
  QUORATE_TRY(const std::optional<BundleRow> newest, rows.newest_bundle());
  if (newest) {
    QUORATE_TRY(const BundleContents before, statement::parse_bundle(newest->payload));
    return statement::check_follows(asked, before, newest->payload);
  }
  if (asked.version != 1) {
    return not_allowed("version: this node holds no bundle; bring version " +
                       std::to_string(asked.version - 1) + " first");
  }
  return Done{};
}

// Whoever held an imported key can still sign alone, and no bundle may promise more.
Status check_imported(const KnownRoots& own, const BundleContents& asked) {
  for (const statement::TrustRoot& root : asked.roots) {
    const std::optional<RootId> id = root.root_id();
    if (!id || !own.contains(*id) || !own.at(*id).is_imported || root.members.empty()) continue;
    if (root.members.size() != 1 || root.members.front().bytes() != *id) {
      return not_allowed("roots: " + root.name +
                         " was imported, so it is 1 of 1, with its own key as the member");
    }
  }
  return Done{};
}

Status check_bundle(Rows& rows, const KnownRoots& own, const Statement& statement) {
  const Bytes& payload = std::get<statement::Bundle>(statement.body).payload;
  QUORATE_TRY(const BundleContents asked, statement::parse_bundle(payload));
  QUORATE_CHECK(check_no_split(rows));
  const Hash hash = statement::bundle_hash(payload);
  QUORATE_CHECK(check_place(rows, asked, hash));
  QUORATE_CHECK(check_imported(own, asked));
  if (asked.issued > statement.not_before) {
    return not_allowed("issued: later than the statement's not_before");
  }
  if (statement.not_before >= asked.expires) {
    return not_allowed("expires: not after the statement's not_before");
  }
  QUORATE_TRY(const std::optional<Hash> approved, rows.approved_bundle(asked.version));
  if (approved && *approved != hash) {
    return not_allowed("version: this node approved another bundle of version " +
                       std::to_string(asked.version) +
                       "; its operator can free it with `quorate-node bundle free`");
  }
  return Done{};
}

}  // namespace

Status HeldTrust::may_sign(const Statement& statement) {
  Rows rows(*database_);
  switch (statement.kind) {
    case Kind::ssh_user:
    case Kind::ssh_user_chosen:
    case Kind::ssh_host_chosen:
    case Kind::ssh_host:
    case Kind::file:
    case Kind::apt:
    case Kind::git:
    case Kind::sums:
    case Kind::rpm:
    case Kind::repomd:
    case Kind::minisign:
    case Kind::nix:
    case Kind::x509:
    case Kind::crl:
    case Kind::crl_with_batches:
    case Kind::x509_root:
    case Kind::x509_request:
    case Kind::x509_chain:
    case Kind::issuing_ca:
    case Kind::x509_wide:
    case Kind::x509_long:
    case Kind::issuing_ca_wide:
    case Kind::openpgp_certificate: return Done{};
    case Kind::access: return check_access(*this, rows, statement);
    case Kind::bundle: return check_bundle(rows, roots_, statement);
    case Kind::revocation: QUORATE_CHECK(check_list(statement)); return Done{};
    case Kind::krl: break;
  }
  QUORATE_CHECK(krl(statement));
  return Done{};
}

Status HeldTrust::remember(const Statement& statement) {
  Rows rows(*database_);
  if (const auto* bundle = std::get_if<statement::Bundle>(&statement.body)) {
    QUORATE_TRY(const BundleContents contents, statement::parse_bundle(bundle->payload));
    const Hash hash = statement::bundle_hash(bundle->payload);
    QUORATE_CHECK(rows.put_approved_bundle(contents.version, hash));
    QUORATE_TRY(const std::optional<Hash> approved, rows.approved_bundle(contents.version));
    // The same property from the other side: whoever forgot may_sign() writes no verdict.
    if (approved != hash) return not_allowed("version: another bundle was approved");
  }
  if (const auto* list = std::get_if<statement::RevocationList>(&statement.body)) {
    QUORATE_TRY(const RevocationContents contents, statement::parse_revocation(list->payload));
    QUORATE_CHECK(rows.put_list_name(statement.root_id, contents.list));
    QUORATE_IF_PLANTED(approval_binds,
                       return rows.put_entries(statement.root_id, contents.entries, 0));
  }
  return Done{};
}

}  // namespace quorate::node::trust
