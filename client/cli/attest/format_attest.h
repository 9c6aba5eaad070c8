// The results of `quorate attest` and `quorate verify`, as text and as JSON.

#pragma once

#include "client/cli/base/console.h"
#include "client/rpc/attest/gather.h"
#include "proto/attestation/decision.h"

namespace quorate::cli {

// `vouched for by eu, us, until …`, and a line for each root.
std::string formatted(const attest::Gathered& gathered);
Json json_of(const attest::Gathered& gathered);

std::string format_decision(const std::string& file, const attestation::Decision& decision);

}  // namespace quorate::cli
