#include <cstdio>

#include "crypto/base/hex.h"
#include "node/program/commands.h"
#include "node/program/keys.h"
#include "node/store/store.h"
#include "node/trust/held_trust.h"

namespace quorate::node {

using trust::HeldTrust;

Result<int> free_bundle(const Arguments& arguments) {
  QUORATE_TRY(const auto store, store_of_stopped(arguments.directory));
  QUORATE_TRY(store::Transaction transaction, store->begin());
  QUORATE_TRY(HeldTrust held_trust, HeldTrust::open(store->database()));
  QUORATE_TRY(const bool was_bound, held_trust.free_bundle(arguments.version));
  QUORATE_CHECK(transaction.commit());
  (void)std::printf(was_bound ? "version %llu is free: the node may sign another bundle of it\n"
                              : "version %llu was not bound to any bundle; nothing has changed\n",
                    static_cast<unsigned long long>(arguments.version));
  return was_bound ? 0 : exit_refused;
}

Result<int> trust_bundle(const Arguments& arguments) {
  const auto hash = from_hex_exactly<32>(arguments.sha256);
  if (!hash) return fail(Code::usage, "SHA256: " + hash.error().message);
  QUORATE_TRY(const auto store, store_of_stopped(arguments.directory));
  QUORATE_TRY(store::Transaction transaction, store->begin());
  QUORATE_TRY(HeldTrust held_trust, HeldTrust::open(store->database()));
  QUORATE_CHECK(held_trust.trust_bundle(*hash));
  QUORATE_CHECK(transaction.commit());
  (void)std::printf("the chain of bundles may start with %s\n", arguments.sha256.c_str());
  return 0;
}

Result<int> free_list(const Arguments& arguments) {
  QUORATE_TRY(const auto store, store_of_stopped(arguments.directory));
  QUORATE_TRY(const std::optional<store::RootRow> root, store->roots().find(arguments.root));
  if (!root) return fail(Code::usage, "this node is not a member of a root " + arguments.root);
  QUORATE_TRY(store::Transaction transaction, store->begin());
  QUORATE_TRY(HeldTrust held_trust, HeldTrust::open(store->database()));
  QUORATE_TRY(const std::uint64_t freed, held_trust.free_list(root->root_id));
  QUORATE_CHECK(transaction.commit());
  (void)std::printf("entries forgotten that were only approved: %llu\n",
                    static_cast<unsigned long long>(freed));
  return freed > 0 ? 0 : exit_refused;
}

}  // namespace quorate::node
