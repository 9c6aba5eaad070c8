// What came of an attestation, for people and programs.

#pragma once

#include "client/attest/gather.h"
#include "client/cli/base/console.h"

namespace quorate::cli {

// `eu: refused: requester_not_allowed: …`
std::string formatted(const attest::RootOutcome& root);
// `vouched for by eu and us, until …`, and a line for each root.
std::string formatted(const attest::Gathered& gathered);
Json json_of(const attest::Gathered& gathered);

// Of one that is not enough: who refused, and why.
CommandError error_of(const attest::Gathered& gathered);

}  // namespace quorate::cli
