// The revocation list that may follow those that are held, as nodes demand it: nothing that still
// counts is left out, and not too much is new at once (docs/reference/lists-and-bundles.md).
//
//   std::vector<RevocationEntry> waiting = …;
//   do {
//     QUORATE_TRY(const Bytes payload, next_list(held, waiting, times));
//     … have it signed, bring it to the nodes; it is `held` from now on
//   } while (!waiting.empty());

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/statement/revocation_list.h"

namespace quorate::trust {

// Of canonical JSON that one list may add; nodes allow 64 KiB.
inline constexpr std::size_t new_entries_limit = std::size_t{60} * 1024;

struct ListTimes {
  std::string list;           // its name, where there is no list yet
  std::uint64_t issued;       // the statement's not_before
  std::uint64_t next_update;  // at most seven days later
};

// `held`: the list of the newest number, or all of that number; empty where this is the first.
// Takes out of `waiting` what it added, or what stands there already for as long. Fails with
//   field_not_allowed  issued before the newest, or times that no list may have
//   too_large          the list is full
[[nodiscard]] Result<Bytes> next_list(const std::vector<statement::RevocationContents>& held,
                                      std::vector<statement::RevocationEntry>& waiting,
                                      const ListTimes& times);

}  // namespace quorate::trust
