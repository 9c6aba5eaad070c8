// Builds the next revocation list so that the nodes will sign it. They require that it retains
// every unexpired entry, adds only a limited amount at once, and leaves capacity for revoking
// people (docs/protocol/lists-and-bundles.md). A large revocation can therefore take several lists:
//
//   for (;;) {
//     QUORATE_TRY(const NextList next, next_list(lists, wanted, options));
//     if (!next.is_needed) break;
//     … offer its batches, have it signed, add it to `lists`
//   }
//
// A renewal has no entries of its own, and copies from other roots' lists only what fits. So it
// cannot fail for lack of capacity, unless concurrently signed lists are too large to merge. `list
// free` resolves that case.
//
// X.509 entries are either loose, meaning on the list itself, or in batches that the list names by
// hash. `quorate revoke --batch` moves all of them into batches. Once a list names a batch, every
// run does the same when the loose entries would exceed 256 KiB or would not fit. A run also starts
// using batches by itself if the certificates that it must copy from other roots' lists would not
// fit. If the list would name more than 64 batches, a root's batches are repacked.

#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "client/revocation/list_exchange.h"
#include "proto/statement/revocation_list.h"

namespace quorate::revocation {

// When a list starts to move its X.509 entries into batches. The value `never` only prevents the
// first batch: if the previous list already has one, more are added whenever entries do not fit.
enum class Batching {
  never,       // start no batches, because some member is not known to support them
  for_copies,  // start if the entries copied from other roots' lists would not fit otherwise
  always,      // move all X.509 entries into batches now
};

struct ListOptions {
  statement::RootId root_id;
  std::string name;  // the list's name, used only for the root's first list
  std::uint64_t now_s;
  std::uint64_t valid_s;  // the time from `issued` to `next_update`
  // The X.509 roots whose revoked certificates are copied from the lists of other revocation roots.
  // Nodes sign no CRL without those entries.
  std::set<statement::RootId> x509_roots = {};
  Batching batching = Batching::never;
  statement::Limits limits = {};
  // The revocation roots from whose lists all other entries, such as people, keys and SSH serials,
  // are copied.
  std::set<statement::RootId> copied_roots = {};
};

struct NextList {
  Bytes payload;
  std::uint64_t issued = 0;         // also the statement's `not_before`
  std::vector<Bytes> batches = {};  // the encoded batches that are new in this list
  // True if the list adds or extends an entry, merges concurrent lists, or moves entries into
  // batches on request. If false, signing it would only renew the newest list.
  bool is_needed = false;
  std::size_t copied = 0;  // entries added from other roots' lists
  std::vector<statement::RevocationEntry> over_capacity =
      {};  // the entries of `wanted` that do not fit
};

// Returns the unsigned successor of the newest lists of `options.root_id`. If not all of `wanted`
// can be added, people and keys take priority, and after that the earlier entries. Fails with:
//   list_full          the entries of the known lists do not fit into one list
//   field_not_allowed  the list's times are not allowed
//   malformed          an entry is not allowed on a list
Result<NextList> next_list(const KnownLists& lists,
                           std::span<const statement::RevocationEntry> wanted,
                           const ListOptions& options);

}  // namespace quorate::revocation
