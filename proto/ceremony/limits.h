// What the documents of a ceremony have in common.

#pragma once

#include <cstddef>
#include <cstdint>

namespace quorate::ceremony {

inline constexpr std::size_t most_members = 64;
// How long a proposal may stay open; `usual_life_s` of client/ceremony/proposal.h is what `quorate` asks for.
// How long it waits for the members then is `usual_timeout_s` in client/operations/roots/lead_ceremony.h.
inline constexpr std::uint64_t longest_window_s = 30ULL * 24 * 3600;
// A refresh that no administrator signed is good for exactly this long, and a node takes part in one
// at a time.
inline constexpr std::uint64_t timed_refresh_window_s = 24ULL * 3600;
inline constexpr std::uint64_t longest_drill_s = 24ULL * 3600;

// An epoch is a time. Where the base's lies ahead, because all clocks were wrong once, the next may
// be this much above it: else such an hour would freeze a root for years.
inline constexpr std::uint64_t largest_epoch_step = 1000;

// Signatures of administrators under one proposal.
inline constexpr std::size_t most_administrators = 16;
inline constexpr std::size_t largest_sshsig = 8192;

inline constexpr std::size_t largest_terms = std::size_t{10} * 1024;

}  // namespace quorate::ceremony
