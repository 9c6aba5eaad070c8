// A ceremony that broke off, or waits for operators, and is the one that is wished for again.

#pragma once

#include <optional>

#include "client/operations/roots/lead_ceremony.h"

namespace quorate::cli {

struct Unfinished {
  ceremony::Proposal proposal;
  std::vector<Bytes> administrators{};  // as its receivers have them; nobody has verified them
};

// That of this home; else one that receivers show, the newest and then the farthest. It differs
// from the wish in nonce, times, epoch and indices at most: a node might show a proposal of its own
// making, to have it signed.
[[nodiscard]] CommandResult<std::optional<Unfinished>> find_unfinished(
    Client& client, const Survey& survey, const CeremonyParams& params);

}  // namespace quorate::cli
