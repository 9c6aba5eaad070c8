// How long a request lives if nobody said so. Only the nodes know whether it needs approvals, and a
// second request with a longer life would bother the approvers twice. So it gets a day from the
// start, and is made again with less if the profile allows less. The home remembers that for a week.

#pragma once

#include "client/operations/signing/request_signature.h"

namespace quorate::operations {

// A day, but no longer than the certificate that it asks for, nor than `allowed_s`. An hour at least.
std::uint64_t life_for_approvals(const statement::Statement& statement, std::uint64_t allowed_s);

// The life to try after nodes refused `life_s` as too long; an hour at least. None: that was not the
// reason, or it was an hour already.
std::optional<std::uint64_t> shorter_life(const CommandError& refusal, std::uint64_t life_s);

// What the statement's root and profile allowed last time; else a day.
std::uint64_t remembered_life(const home::Home& home, const statement::Statement& statement);
// Does nothing in a home that can't be written.
void remember_life(const home::Home& home, const statement::Statement& statement,
                   std::uint64_t life_s);

}  // namespace quorate::operations
