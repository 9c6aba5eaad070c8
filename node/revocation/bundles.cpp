// Trust bundles: those that clients bring, the operator's word about them, and which bundles and
// access statements this node may sign.

#include <algorithm>

#include "crypto/base/hex.h"
#include "crypto/base/plant.h"
#include "node/revocation/rows.h"
#include "node/revocation/trust_store.h"
#include "node/revocation/verify.h"
#include "proto/statement/access_payload.h"

namespace quorate::revocation {

using statement::BundleContents;
using statement::Kind;
using statement::RevocationContents;
using statement::TrustRoot;

namespace {

Unexpected<Error> not_allowed(std::string reason) {
  return fail(Code::field_not_allowed, std::move(reason));
}

// A chain of which two bundles claim one place proves nothing any more.
Status check_no_split(Rows& rows) {
  QUORATE_TRY(const std::optional<std::uint64_t> split, rows.split());
  if (!split) return Done{};
  return not_allowed("bundle: two bundles of version " + std::to_string(*split) +
                     " were published; the operator decides with `quorate-node bundle free`");
}

Status check_access(TrustStore& trust_store, Rows& rows, const Statement& statement) {
  QUORATE_TRY(const statement::AccessPayload payload,
              statement::parse_access(std::get<statement::Access>(statement.body).payload));
  QUORATE_CHECK(check_no_split(rows));
  QUORATE_TRY(const std::optional<NewestList> stored_list, trust_store.counting_list());
  if (stored_list) {
    const bool is_newest = payload.rev_number == stored_list->number;
    // Written before its requester could know of the newest, by which he is judged here all the
    // same. Only of the list before it is known when it was followed up.
    const bool was_newest = payload.rev_number + 1 == stored_list->number &&
                            payload.iat <= stored_list->issued + statement::list_delivery_s;
    if (payload.rev_list == stored_list->list && (is_newest || was_newest)) return Done{};
    return not_allowed("rev: the access statement names revocation list number " +
                       std::to_string(payload.rev_number) + ", but this node's newest list is " +
                       stored_list->list + " " + std::to_string(stored_list->number) +
                       "; the name and the number must match");
  }
  if (payload.rev_number != 0) {
    return not_allowed(
        "rev.number: this node holds no revocation list, so the access statement must name list "
        "number 0");
  }
  QUORATE_TRY(const std::optional<BundleRow> bundle, rows.newest_bundle());
  if (bundle && payload.rev_list != bundle->list) {
    return not_allowed(
        "rev.list: the access statement names the wrong revocation list; the trust bundle's list "
        "is called " +
        bundle->list);
  }
  return Done{};
}

// Where in the chain it would stand.
Status check_position(Rows& rows, const BundleContents& proposed, const Hash& hash) {
  const std::string version = std::to_string(proposed.version);
  QUORATE_TRY(const std::optional<BundleRow> same, rows.bundle(proposed.version));
  if (same) {
    if (same->hash == hash) return Done{};
    return not_allowed("version: this node holds another bundle of version " + version +
                       "; a new trust bundle must follow the newest published one");
  }
  QUORATE_TRY(const std::optional<BundleRow> newest, rows.newest_bundle());
  if (newest) {
    QUORATE_TRY(const BundleContents before, statement::parse_bundle(newest->payload));
    return statement::check_follows(proposed, before, newest->payload);
  }
  if (proposed.version != 1) {
    return not_allowed("version: this node holds no earlier trust bundle; publish version " +
                       std::to_string(proposed.version - 1) + " first");
  }
  return Done{};
}

// Whoever held an imported key can still sign alone, and no bundle may promise more.
Status check_imported(const KnownRoots& own, const BundleContents& proposed) {
  for (const statement::TrustRoot& root : proposed.roots) {
    const std::optional<RootId> id = root.root_id();
    if (!id || !own.contains(*id) || !own.at(*id).is_imported || root.members.empty()) continue;
    if (root.members.size() != 1 || root.members.front().bytes() != *id) {
      return not_allowed("roots: " + root.name +
                         " was imported, so the trust bundle must list it as 1 of 1, with its own "
                         "key as the only member");
    }
  }
  return Done{};
}

Status check_bundle(Rows& rows, const KnownRoots& own, const Statement& statement) {
  const Bytes& payload = std::get<statement::Bundle>(statement.body).payload;
  QUORATE_TRY(const BundleContents proposed, statement::parse_bundle(payload));
  QUORATE_CHECK(check_no_split(rows));
  const Hash hash = statement::bundle_hash(payload);
  QUORATE_CHECK(check_position(rows, proposed, hash));
  QUORATE_CHECK(check_imported(own, proposed));
  if (proposed.issued > statement.not_before) {
    return not_allowed("issued: the trust bundle is dated " + statement::utc(proposed.issued) +
                       ", after the start of the request to sign it (not_before, " +
                       statement::utc(statement.not_before) + ")");
  }
  if (statement.not_before >= proposed.expires) {
    return not_allowed("expires: the trust bundle expires at " + statement::utc(proposed.expires) +
                       ", no later than the start of the request to sign it; make a new draft");
  }
  QUORATE_TRY(const std::optional<Hash> approved, rows.approved_bundle(proposed.version));
  if (approved && *approved != hash) {
    return not_allowed("version: this node approved another bundle of version " +
                       std::to_string(proposed.version) +
                       "; its operator can free it with `quorate-node bundle free`");
  }
  return Done{};
}

Status check_form(const Envelope& envelope) {
  if (envelope.type != statement::revocation_type && envelope.type != statement::bundle_type &&
      envelope.type != statement::batch_type) {
    return fail(Code::unknown_kind,
                "the client uploaded an unknown type of document: only revocation lists, batches "
                "and bundles are published");
  }
  const bool has_long_signature =
      std::any_of(envelope.signatures.begin(), envelope.signatures.end(),
                  [](const Bytes& signature) { return signature.size() > signature_size_limit; });
  if (envelope.payload.size() > statement::largest_statement || has_long_signature ||
      envelope.signatures.size() > signature_count_limit) {
    return fail(Code::too_large,
                "the document is too large to publish: the limit is 768 KiB and 16 signatures");
  }
  return Done{};
}

// A root that this node is a member of, as one that vouches.
Result<TrustRoot> vouching(const RootId& root_id, const KnownRoot& root) {
  QUORATE_TRY(const ed25519::Point key, ed25519::Point::parse(root_id));
  TrustRoot out;
  out.name = root.name;
  out.key = ssh::PublicKey::of(key);
  return out;
}

// The first signature that is this root's, if any is.
const Bytes* signature_of(const TrustRoot& root, const Bytes& message, const Envelope& envelope) {
  const auto found = std::find_if(
      envelope.signatures.begin(), envelope.signatures.end(),
      [&](const Bytes& signature) { return root.check_signature(message, signature).has_value(); });
  return found == envelope.signatures.end() ? nullptr : &*found;
}

class BundleTaker {
 public:
  BundleTaker(Rows& rows, const KnownRoots& roots) : rows_(rows), roots_(roots) {}

  Result<Taken> take(const Envelope& envelope) {
    QUORATE_TRY(const BundleContents bundle, statement::parse_bundle(envelope.payload));
    QUORATE_TRY(const std::optional<std::uint64_t> split, rows_.split());
    if (split) {
      return fail(Code::field_not_allowed,
                  "two bundles of version " + std::to_string(*split) +
                      " were published; the operator decides with `quorate-node bundle free`");
    }
    const BundleRow row = row_of(envelope, bundle);
    QUORATE_TRY(const std::optional<BundleRow> newest, rows_.newest_bundle());
    QUORATE_TRY(const std::optional<BundleRow> same, rows_.bundle(bundle.version));
    if (same && same->hash == row.hash) return Taken{newest->version, {}};
    QUORATE_CHECK(check_chain(envelope, bundle, newest));
    if (!same) {
      QUORATE_CHECK(rows_.put_bundle(row));
      return Taken{bundle.version, {}, true};
    }
    QUORATE_CHECK(rows_.put_split(row));
    return Taken{newest->version,
                 "two bundles of version " + std::to_string(bundle.version) +
                     " are validly signed, " + to_hex(same->hash) + " and " + to_hex(row.hash) +
                     ": no bundles or access statements are signed until the operator decides with "
                     "`quorate-node bundle free`",
                 true};
  }

 private:
  static BundleRow row_of(const Envelope& envelope, const BundleContents& bundle) {
    BundleRow row;
    row.version = bundle.version;
    row.hash = statement::bundle_hash(envelope.payload);
    row.expires = bundle.expires;
    row.list = bundle.revocation_list;
    row.list_root = *bundle.find(bundle.revocation_root)->root_id();
    row.payload = envelope.payload;
    row.signatures = envelope.signatures;
    return row;
  }

  // Whether it may stand where it says: as the next, as the first, or in the place of another.
  Status check_chain(const Envelope& envelope, const BundleContents& bundle,
                     const std::optional<BundleRow>& newest) {
    QUORATE_TRY(const std::optional<BundleRow> before, rows_.bundle(bundle.version - 1));
    if (before) {
      QUORATE_TRY(const BundleContents contents, statement::parse_bundle(before->payload));
      QUORATE_CHECK(statement::check_follows(bundle, contents, before->payload));
      QUORATE_CHECK(statement::check_update(contents, envelope.payload, envelope.signatures));
      return statement::check_update(bundle, envelope.payload, envelope.signatures);
    }
    if (newest && bundle.version > newest->version) {
      return fail(Code::field_not_allowed, "version: this node's newest trust bundle is version " +
                                               std::to_string(newest->version) +
                                               "; publish the versions in between first");
    }
    QUORATE_CHECK(check_first(envelope, bundle));
    return statement::check_update(bundle, envelope.payload, envelope.signatures);
  }

  // Its own update rule could name anybody. So somebody must vouch whom this node knows.
  Status check_first(const Envelope& envelope, const BundleContents& bundle) {
    QUORATE_TRY(const std::optional<Hash> trusted, rows_.trusted_bundle());
    if (trusted) {
      if (*trusted == statement::bundle_hash(envelope.payload)) return Done{};
      return fail(Code::field_not_allowed,
                  "the uploaded trust bundle is not the bundle that the operator trusts by its "
                  "hash; first publish the "
                  "one named with `quorate-node bundle trust`");
    }
    if (bundle.version != 1) {
      return fail(Code::field_not_allowed,
                  "version: this node holds no earlier trust bundle; publish version 1 first");
    }
    const Bytes message = statement::pae(envelope.type, envelope.payload);
    bool knows_one = false;
    for (const auto& [root_id, root] : roots_) {
      if (root.purpose != statement::purpose(statement::Kind::bundle)) continue;
      knows_one = true;
      QUORATE_TRY(const TrustRoot own, vouching(root_id, root));
      if (signature_of(own, message, envelope) != nullptr) return Done{};
    }
    if (knows_one) {
      return fail(Code::signature_invalid,
                  "the trust bundle is not signed by a bundle root that this node knows");
    }
    return fail(Code::unknown_root,
                "this node is a member of no bundle root; its operator can trust a first bundle"
                " with `quorate-node bundle trust`");
  }

  Rows& rows_;
  const KnownRoots& roots_;
};

}  // namespace

Status TrustStore::may_sign(const Statement& statement, bool is_foreign) {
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
    case Kind::change:
    case Kind::minisign:
    case Kind::cosign:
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
    case Kind::issuing_ca_mutual_tls:
    case Kind::openpgp_certificate: return Done{};
    case Kind::access:
      return is_foreign ? check_no_split(rows) : check_access(*this, rows, statement);
    case Kind::bundle: return check_bundle(rows, roots_, statement);
    case Kind::revocation: QUORATE_CHECK(check_list(statement)); return Done{};
    case Kind::krl: break;
  }
  QUORATE_CHECK(krl(statement));
  return Done{};
}

Status TrustStore::remember(const Statement& statement) {
  Rows rows(*database_);
  if (const auto* bundle = std::get_if<statement::Bundle>(&statement.body)) {
    QUORATE_TRY(const BundleContents contents, statement::parse_bundle(bundle->payload));
    const Hash hash = statement::bundle_hash(bundle->payload);
    QUORATE_CHECK(rows.put_approved_bundle(contents.version, hash));
    QUORATE_TRY(const std::optional<Hash> approved, rows.approved_bundle(contents.version));
    // The same property from the other side: whoever forgot may_sign() writes no verdict.
    if (approved != hash)
      return not_allowed(
          "version: this node has already approved a different trust bundle of version " +
          std::to_string(contents.version));
  }
  if (const auto* list = std::get_if<statement::RevocationList>(&statement.body)) {
    QUORATE_TRY(const RevocationContents contents, statement::parse_revocation(list->payload));
    QUORATE_CHECK(rows.put_list_name(statement.root_id, contents.list));
    QUORATE_IF_PLANTED(approval_binds,
                       return rows.put_entries(statement.root_id, contents.entries, 0));
  }
  return Done{};
}

// The bundles that clients bring, and the operator's word about them.

Result<Taken> TrustStore::take(const Envelope& envelope, const ByteArray<32>& client) {
  QUORATE_CHECK(check_form(envelope));
  if (envelope.type == statement::revocation_type) return take_list(envelope, nullptr);
  if (envelope.type == statement::batch_type) return take_batch(envelope, client);
  summary_.reset();
  Rows rows(*database_);
  return BundleTaker(rows, roots_).take(envelope);
}

Result<bool> TrustStore::free_bundle(std::uint64_t version) {
  forget_index();
  Rows rows(*database_);
  QUORATE_TRY(const std::optional<std::uint64_t> split, rows.split());
  if (split == version) {
    QUORATE_CHECK(rows.drop_splits_from(version));
    QUORATE_CHECK(rows.drop_bundles_from(version));
    QUORATE_CHECK(rows.drop_approved_bundles_from(version));
    QUORATE_CHECK(drop_orphaned_lists(rows));
    return true;
  }
  QUORATE_TRY(const std::optional<Hash> approved, rows.approved_bundle(version));
  if (!approved) return false;
  QUORATE_CHECK(rows.drop_approved_bundle(version));
  return true;
}

Status TrustStore::trust_bundle(const Hash& sha256) {
  Rows rows(*database_);
  QUORATE_TRY(const std::vector<std::uint64_t> versions, rows.bundle_versions());
  if (!versions.empty()) {
    QUORATE_TRY(const std::optional<BundleRow> first, rows.bundle(versions.front()));
    if (first && first->hash != sha256) {
      return fail(Code::field_not_allowed,
                  "this node's chain of trust bundles starts with another bundle already, so a "
                  "different first "
                  "trust bundle can't be set");
    }
  }
  return rows.put_trusted_bundle(sha256);
}

Result<std::optional<Hash>> TrustStore::first_bundle() {
  Rows rows(*database_);
  QUORATE_TRY(const std::vector<std::uint64_t> versions, rows.bundle_versions());
  if (versions.empty()) return rows.trusted_bundle();
  QUORATE_TRY(const std::optional<BundleRow> first, rows.bundle(versions.front()));
  if (!first)
    return fail(Code::io,
                "a trust bundle is listed in the node's database but can't be read: the database "
                "is damaged, or another process changed it; if that recurs after a restart, "
                "replace the node, and never restore it "
                "from a backup");
  return std::optional(first->hash);
}

}  // namespace quorate::revocation
