#include <cstdio>

#include "crypto/base/hex.h"
#include "node/cli/commands.h"
#include "node/cli/owner.h"
#include "node/revocation/trust_store.h"
#include "node/server/directory.h"
#include "node/store/store.h"
#include "proto/ceremony/epoch_record.h"
#include "proto/ssh/key_text.h"

namespace quorate::node {

using revocation::TrustStore;

namespace {

Result<TrustStore> open_with_roots(store::Store& store) {
  QUORATE_TRY(TrustStore trust_store, TrustStore::open(store.database()));
  QUORATE_TRY(const std::vector<store::RootRow> rows, store.roots().all());
  revocation::KnownRoots roots;
  for (const store::RootRow& row : rows) {
    QUORATE_TRY(const ceremony::EpochRecord record, ceremony::decode_epoch_record(row.record));
    roots.emplace(row.root_id, revocation::KnownRoot{row.name, record.purpose});
  }
  trust_store.know_roots(std::move(roots));
  return trust_store;
}

// By its name at this node or in its bundle, or by its id.
Result<revocation::RootId> trusted_root_called(const std::string& argument, store::Store& store,
                                               TrustStore& trust_store) {
  std::optional<revocation::RootId> id;
  if (const auto bytes = from_hex_exactly<32>(argument)) id = *bytes;
  QUORATE_TRY(const std::vector<statement::TrustRoot> named, trust_store.bundle_roots());
  for (const statement::TrustRoot& root : named) {
    if (root.name == argument) id = root.root_id();
  }
  QUORATE_TRY(const std::optional<store::RootRow> own, store.roots().find(argument));
  if (own) id = own->root_id;
  QUORATE_TRY(const statement::ListRoots trusted, trust_store.trusted_list_roots());
  if (id && trusted.contains(*id)) return *id;
  std::string ids;
  for (const auto& [root_id, key] : trusted) ids += " " + to_hex(root_id);
  return fail(Code::usage, "this node trusts no revocation root " + argument +
                               (ids.empty() ? "" : "; the ids of those that it trusts:" + ids));
}

}  // namespace

Result<int> free_bundle(const Arguments& arguments) {
  QUORATE_TRY(const auto store, store_to_change(arguments.directory));
  QUORATE_TRY(store::Transaction transaction, store->begin());
  QUORATE_TRY(TrustStore trust_store, TrustStore::open(store->database()));
  QUORATE_TRY(const bool was_bound, trust_store.free_bundle(arguments.version));
  QUORATE_CHECK(transaction.commit());
  QUORATE_CHECK(finish_change(*store));
  (void)std::printf(was_bound ? "version %llu is free: the node may sign another bundle of it\n"
                              : "version %llu was not bound to any bundle; nothing has changed\n",
                    static_cast<unsigned long long>(arguments.version));
  return was_bound ? 0 : exit_refused;
}

Result<int> trust_bundle(const Arguments& arguments) {
  const auto hash = from_hex_exactly<32>(arguments.sha256);
  if (!hash)
    return fail(Code::usage, "the argument SHA256 must be the bundle's hash in 64 hex digits: " +
                                 hash.error().message);
  QUORATE_TRY(const auto store, store_to_change(arguments.directory));
  QUORATE_TRY(store::Transaction transaction, store->begin());
  QUORATE_TRY(TrustStore trust_store, TrustStore::open(store->database()));
  QUORATE_CHECK(trust_store.trust_bundle(*hash));
  QUORATE_CHECK(transaction.commit());
  QUORATE_CHECK(finish_change(*store));
  (void)std::printf("the chain of bundles may start with %s\n", arguments.sha256.c_str());
  return 0;
}

Result<int> free_list(const Arguments& arguments) {
  QUORATE_TRY(const auto store, store_to_change(arguments.directory));
  QUORATE_TRY(store::Transaction transaction, store->begin());
  QUORATE_TRY(TrustStore trust_store, open_with_roots(*store));
  QUORATE_TRY(const revocation::RootId root_id,
              trusted_root_called(arguments.root, *store, trust_store));
  QUORATE_TRY(const std::uint64_t freed, trust_store.free_list(root_id));
  QUORATE_CHECK(transaction.commit());
  QUORATE_CHECK(finish_change(*store));
  (void)std::printf("lists dropped: %llu\n", static_cast<unsigned long long>(freed));
  return freed > 0 ? 0 : exit_refused;
}

Result<int> trust_list(const Arguments& arguments) {
  QUORATE_TRY(const std::string text, read_text(arguments.key, Pipes::read));
  const Result<ssh::PublicKey> key = ssh::read_key(text);
  if (!key) return fail(Code::usage, arguments.key + ": " + key.error().message);
  QUORATE_CHECK(become_owner(arguments.directory));
  QUORATE_TRY(const auto store, store_to_change(arguments.directory));
  QUORATE_TRY(store::Transaction transaction, store->begin());
  QUORATE_TRY(TrustStore trust_store, open_with_roots(*store));
  QUORATE_CHECK(trust_store.trust_list_root(*key));
  QUORATE_CHECK(transaction.commit());
  QUORATE_CHECK(finish_change(*store));
  const bool is_stopped = store->database().server() == nullptr;
  (void)std::printf("the node trusts the lists of %s: %s`quorate revoke --renew` sends them\n",
                    key->fingerprint().c_str(), is_stopped ? "start it, and " : "");
  return 0;
}

Result<int> forget_list(const Arguments& arguments) {
  QUORATE_TRY(const auto store, store_to_change(arguments.directory));
  QUORATE_TRY(store::Transaction transaction, store->begin());
  QUORATE_TRY(TrustStore trust_store, open_with_roots(*store));
  QUORATE_TRY(const revocation::RootId root_id,
              trusted_root_called(arguments.root, *store, trust_store));
  QUORATE_CHECK(trust_store.forget_lists(root_id));
  QUORATE_CHECK(transaction.commit());
  QUORATE_CHECK(finish_change(*store));
  (void)std::printf("the node has dropped the lists of %s, and will never accept them again\n",
                    to_hex(root_id).c_str());
  return 0;
}

}  // namespace quorate::node
