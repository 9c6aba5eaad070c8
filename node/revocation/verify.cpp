#include "node/revocation/verify.h"

#include <algorithm>
#include <map>

#include "crypto/base/hex.h"
#include "proto/statement/access_payload.h"
#include "proto/statement/revocation_entries.h"
#include "proto/statement/revocation_list.h"
#include "proto/statement/root_id.h"

namespace quorate::revocation {

using statement::BundleContents;
using statement::RevocationContents;
using statement::TrustRoot;

namespace {

using TrustRoots = statement::ListRoots;

Unexpected<Error> rewritten(const std::string& detail) {
  return fail(Code::ledger_rewritten,
              "this node's stored lists or bundles were rewritten: " + detail);
}

// --- bundles

Result<BundleContents> read(const BundleRow& row) {
  const std::string label = "bundle " + std::to_string(row.version);
  auto bundle = statement::parse_bundle(row.payload);
  if (!bundle) return rewritten(label + " is invalid: " + bundle.error().message);
  if (bundle->version != row.version || statement::bundle_hash(row.payload) != row.hash) {
    return rewritten(label + " has another payload than the one recorded");
  }
  if (bundle->expires != row.expires || bundle->revocation_list != row.list ||
      bundle->find(bundle->revocation_root)->root_id() != row.list_root) {
    return rewritten(label + ": its stored expiry or revocation root does not match its payload");
  }
  if (!statement::check_update(*bundle, row.payload, row.signatures)) {
    return rewritten(label + " is not signed by the roots that it requires");
  }
  return bundle;
}

Status check_next(const BundleContents& bundle, const BundleRow& row, const BundleContents& before,
                  const BundleRow& before_row) {
  if (statement::check_follows(bundle, before, before_row.payload) &&
      statement::check_update(before, row.payload, row.signatures)) {
    return Done{};
  }
  return rewritten("bundle " + std::to_string(row.version) + " does not follow bundle " +
                   std::to_string(before_row.version));
}

// All roots that can sign lists and that the chain ever named, or a hand-over or the operator did.
Result<TrustRoots> named_roots(Rows& rows) {
  TrustRoots out;
  QUORATE_TRY(const std::vector<TrustedRootRow> roots, rows.trusted());
  for (const TrustedRootRow& row : roots) {
    const Result<ssh::PublicKey> key = ssh::PublicKey::parse(row.key);
    if (!key || statement::root_id_of(*key) != row.root_id)
      return rewritten("the revocation root " + to_hex(row.root_id) + " has another key");
    out.emplace(row.root_id, *key);
  }
  QUORATE_TRY(const std::vector<std::uint64_t> versions, rows.bundle_versions());
  for (const std::uint64_t version : versions) {
    QUORATE_TRY(const std::optional<BundleRow> row, rows.bundle(version));
    if (!row)
      return fail(Code::io,
                  "a trust bundle is listed in the node's database but can't be read: the database "
                  "is damaged, or another process changed it; if that recurs after a restart, "
                  "replace the node, and never restore "
                  "it from a backup");
    QUORATE_TRY(const BundleContents bundle, read(*row));
    for (const TrustRoot& root : bundle.roots) {
      if (const auto root_id = root.root_id()) out.emplace(*root_id, *root.key);
    }
  }
  return out;
}

Status check_chain(Rows& rows) {
  std::optional<BundleRow> before_row;
  std::optional<BundleContents> before;
  QUORATE_TRY(const std::vector<std::uint64_t> versions, rows.bundle_versions());
  for (const std::uint64_t version : versions) {
    QUORATE_TRY(std::optional<BundleRow> row, rows.bundle(version));
    if (!row)
      return fail(Code::io,
                  "a trust bundle is listed in the node's database but can't be read: the database "
                  "is damaged, or another process changed it; if that recurs after a restart, "
                  "replace the node, and never restore "
                  "it from a backup");
    QUORATE_TRY(BundleContents bundle, read(*row));
    if (before) {
      QUORATE_CHECK(check_next(bundle, *row, *before, *before_row));
    } else if (version != 1) {
      QUORATE_TRY(const std::optional<Hash> trusted, rows.trusted_bundle());
      if (trusted != row->hash) {
        return rewritten("the chain starts with bundle " + std::to_string(version) +
                         ", which its operator did not name");
      }
    }
    before_row = std::move(row);
    before = std::move(bundle);
  }
  return Done{};
}

// --- lists

bool is_signed(const ListRow& row, const TrustRoots& named) {
  const auto found = named.find(row.root_id);
  const Result<ssh::PublicKey> key =
      found != named.end() ? found->second : statement::ed25519_root(row.root_id);
  return key && statement::find_author({{row.root_id, *key}}, row.payload, {&row.signature, 1});
}

Result<RevocationContents> read(const ListRow& row, const TrustRoots& named) {
  const std::string label =
      "list " + std::to_string(row.number) + " of root " + to_hex(row.root_id);
  auto list = statement::parse_revocation(row.payload);
  if (!list) return rewritten(label + " is invalid: " + list.error().message);
  if (!is_signed(row, named)) return rewritten(label + " is not signed by its root");
  const Bytes message = statement::pae(statement::revocation_type, row.payload);
  if (list->number != row.number || list->list != row.list || list->issued != row.issued ||
      list->next_update != row.next_update || encoding::document(message) != row.document) {
    return rewritten(label + ": its row does not match its payload");
  }
  return list;
}

using Entries = std::map<std::pair<RevocationType, std::string>, EntryRow>;

Status check_entries(const RevocationContents& list, const RootId& root_id,
                     const Entries& entries) {
  for (const RevocationEntry& entry : list.entries) {
    const auto found = entries.find({entry.type, entry.value});
    if (found == entries.end() || found->second.listed != list.number ||
        found->second.entry.until < entry.until) {
      return rewritten(entry.value + " is on list " + std::to_string(list.number) + " of root " +
                       to_hex(root_id) + ", but not among its stored entries");
    }
  }
  return Done{};
}

Status check_lists(Rows& rows, const RootId& root_id, const TrustRoots& named) {
  QUORATE_TRY(const std::vector<ListRow> newest_rows, rows.lists(root_id));
  QUORATE_TRY(const std::optional<std::string> name, rows.list_name(root_id));
  QUORATE_TRY(const std::vector<EntryRow> stored, rows.entries(root_id));
  Entries entries;
  for (const EntryRow& row : stored) entries[{row.entry.type, row.entry.value}] = row;
  const std::uint64_t number = newest_rows.empty() ? 0 : newest_rows.front().number;
  std::map<std::pair<RevocationType, std::string>, bool> on_list;
  for (const ListRow& row : newest_rows) {
    QUORATE_TRY(const RevocationContents list, read(row, named));
    if (row.number != number || name != list.list) {
      return rewritten("root " + to_hex(root_id) + " has lists of two numbers, or of two names");
    }
    QUORATE_CHECK(check_entries(list, root_id, entries));
    for (const RevocationEntry& entry : list.entries) on_list[{entry.type, entry.value}] = true;
  }
  QUORATE_TRY(const std::vector<ListRow> older_rows, rows.retained_lists(root_id));
  for (const ListRow& row : older_rows) {
    QUORATE_CHECK(read(row, named));
    if (row.number >= number)
      return rewritten("root " + to_hex(root_id) + " has an older list, and not the newest");
  }
  for (const auto& [key, row] : entries) {
    if (row.listed > number || (row.listed == number && number > 0 && !on_list.contains(key))) {
      return rewritten(key.second + " is recorded as being on list " + std::to_string(row.listed) +
                       " of root " + to_hex(root_id) + ", but no such list is held");
    }
  }
  return Done{};
}

}  // namespace

Status verify(Rows& rows) {
  QUORATE_CHECK(check_chain(rows));
  QUORATE_TRY(const TrustRoots named, named_roots(rows));
  QUORATE_TRY(const std::vector<RootId> root_ids, rows.list_roots());
  for (const RootId& root_id : root_ids) QUORATE_CHECK(check_lists(rows, root_id, named));
  QUORATE_TRY(const std::vector<Hash> hashes, rows.batch_hashes());
  for (const Hash& hash : hashes) {
    QUORATE_TRY(const std::optional<Bytes> batch, rows.batch(hash));
    if (!batch || statement::batch_hash(*batch) != hash)
      return rewritten("batch " + to_hex(hash) + " does not match its hash");
  }
  return Done{};
}

Status drop_orphaned_lists(Rows& rows) {
  QUORATE_TRY(const TrustRoots named, named_roots(rows));
  QUORATE_TRY(const std::vector<RootId> root_ids, rows.list_roots());
  for (const RootId& root_id : root_ids) {
    QUORATE_TRY(const std::vector<ListRow> stored, rows.lists(root_id));
    const bool is_orphan = std::any_of(stored.begin(), stored.end(),
                                       [&](const ListRow& row) { return !is_signed(row, named); });
    if (is_orphan) QUORATE_CHECK(rows.drop_lists(root_id));
  }
  return Done{};
}

}  // namespace quorate::revocation
