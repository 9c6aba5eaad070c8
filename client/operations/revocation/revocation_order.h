// What a person asked `quorate revoke` for. While a list waits for approvals the home keeps this, as
// requests/HASH.revoke with the hash of that list: the list itself shows neither the options, nor
// whose certificates it has, nor what is left for the next one.

#pragma once

#include "client/operations/revocation/revoke.h"

namespace quorate::operations {

struct RevocationOrder {
  RevokeParams params;  // the home keeps neither `signing` nor the typed targets
  std::vector<statement::RevocationEntry> entries = {};
  std::size_t targets = 0;  // so many of the first entries were named
  bool is_guessed = false;  // from a list that another home asked for

  bool is_renewal() const { return targets == 0 && !is_guessed; }
};

[[nodiscard]] Status keep_order(const home::Home& home, const statement::Hash& list,
                                const RevocationOrder& order);
// None if it is missing or damaged.
std::optional<RevocationOrder> kept_order(const home::Home& home, const statement::Hash& list);

}  // namespace quorate::operations
