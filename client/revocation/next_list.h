// The revocation list that may follow those that are known, as nodes demand it: nothing that still
// counts is left out, not too much is new at once, and room stays for people
// (docs/protocol/lists-and-bundles.md).
//
//   for (;;) {
//     QUORATE_TRY(const NextList next, next_list(lists, wanted, terms));
//     if (!next.is_needed) break;
//     … offer its batches, have it signed, add it to `lists`
//   }
//
// A renewal adds nothing of its own, and copies from other roots' lists only what fits. So it does
// not fail for lack of room, unless lists that were signed side by side are too large together.
// `list free` resolves that.
//
// `quorate revoke --batch` moves all X.509 entries into batches. Once a list names a batch, every
// run does so when those entries would exceed 256 KiB or have no room. A run also begins batches by
// itself if the certificates that it must copy from other roots' lists would not fit. Above 64
// batches it packs a root's batches anew.

#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "client/revocation/list_exchange.h"
#include "proto/statement/revocation_list.h"

namespace quorate::revocation {

// Once a list names a batch, later ones use batches whenever they need to, whatever this says.
enum class Batching {
  never,       // a member runs an older release
  for_copies,  // if the certificates of other roots' lists would not fit otherwise
  always,      // all X.509 entries move into batches
};

struct ListTerms {
  RootId root_id;
  std::string name;  // of the list, where there is none yet
  std::uint64_t now_s;
  std::uint64_t valid_s;  // until the next is due
  // Their certificates are copied from the lists of other revocation roots, or no CRL is signed.
  std::set<RootId> x509_roots = {};
  Batching batching = Batching::never;
  Limits limits = {};
  std::set<RootId> copied_roots = {};  // revocation roots whose people, keys and serials are copied
};

struct NextList {
  Bytes payload;
  std::uint64_t issued = 0;         // the statement's not_before
  std::vector<Bytes> batches = {};  // that it names for the first time
  // Whether it has anything that the one newest list lacks. If not, it only renews that.
  bool is_needed = false;
  std::size_t copied = 0;                          // from other roots' lists
  std::vector<RevocationEntry> without_room = {};  // of `wanted`
};

// Of `wanted` it takes people and keys first, and otherwise the first ones. Fails with
//   list_full          the known lists don't fit into one
//   field_not_allowed  times that no list may have
//   malformed          an entry that no list may have
Result<NextList> next_list(const KnownLists& lists, std::span<const RevocationEntry> wanted,
                           const ListTerms& options);

}  // namespace quorate::revocation
