// Faults that follow from what a node reports and from the time: the same for its own page, its
// log, and a client.

#pragma once

#include <string>
#include <vector>

#include "proto/wire/health.h"

namespace quorate::status {

// The reported faults, and then warnings of lists and bundles that end soon, have ended, are dated
// ahead or fill up.
std::vector<health::Fault> faults_of(const health::Health& reported, std::uint64_t now_s);

// What most of these clocks say; there is at least one. Of two in the middle the one nearer to `own_s`.
std::uint64_t median_time(std::vector<std::uint64_t> times_s, std::uint64_t own_s);

// `2 h ahead of`, `5 min behind`; empty where the clocks are as close as requests need them to be.
std::string format_clock_error(std::uint64_t time_s, std::uint64_t agreed_s);

}  // namespace quorate::status
