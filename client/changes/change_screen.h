// What an operator reads before they propose or approve a change. It is made only of the change and
// of signed heads, so neither the proposer nor a node can make it say something else.

#pragma once

#include "proto/changes/heads.h"
#include "proto/statement/revocation_list.h"

namespace quorate::changes {

// Every difference from `heads`, in whole lines. The entries pass check(), and follow those heads.
// `threshold` is that of the followed root.
std::string format_change(const Entries& entries, const Heads& heads, std::size_t threshold);

// A sentence for each profile under which fewer people than `threshold` can revoke anybody.
std::vector<std::string> weak_revocation_profiles(std::string_view policy, std::size_t threshold);

// The entries of a proposed list that its approver must see: all but those that `current` has for
// as long. One that has ended is among them, since it is in force while the newest list has it.
std::vector<statement::RevocationEntry> added_entries(
    const statement::RevocationContents& proposed,
    std::span<const statement::RevocationEntry> current);

}  // namespace quorate::changes
