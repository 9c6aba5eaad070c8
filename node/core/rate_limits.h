// The fixed rate limits that bound the CPU time and disk space that one client, person or request
// can consume, and the retry delays sent with refusals (docs/protocol/signing.md). Configurable
// limits are in node/config/config.h, and those for guests in guests.h. The counters are in memory,
// so each replica counts separately.

#pragma once

#include <cstddef>
#include <cstdint>

#include "platform/containers/rate_limiter.h"
#include "proto/wire/refusal.h"

namespace quorate::node::limits {

inline constexpr std::uint64_t second_ms = 1000;
inline constexpr std::uint64_t minute_ms = 60 * second_ms;
inline constexpr std::uint64_t session_window_ms = 10 * minute_ms;
// How many clients, persons or requests each limiter tracks. Beyond that, it forgets the one that
// has been idle longest.
inline constexpr std::size_t remembered = 4096;

// The limits in this group apply per client.
//
// A `Publish` that delivers something new counts against neither of the first two, so a series of
// real revocations is never throttled. A client that has reached either limit is refused every
// `Publish`, however.
inline constexpr std::size_t refused_publishes_per_minute = 30;
inline constexpr std::size_t idle_publishes_per_minute = 600;
inline constexpr std::size_t notes_per_minute =
    240;  // calls that create or deliver hand-over notes
// The next two limit fetches and refused deliveries of signed ceremony transcripts, for clients
// without the role `operator`. The first is high because an auditor fetches every epoch of a root
// once.
inline constexpr std::size_t fetches_per_minute = 3000;
inline constexpr std::size_t refused_certificates_per_minute = 30;
inline constexpr std::size_t unknown_evidence_per_minute =
    120;                                               // requests that fail authentication
inline constexpr std::uint32_t minute_wait_s = 60;     // retry delay for the limits in this group
inline constexpr std::size_t cards_per_minute = 1024;  // node cards delivered
inline constexpr std::size_t inbox_calls_per_minute = 3000;
inline constexpr std::size_t requests_brought_per_minute = 240;  // requests, approvals and declines
inline constexpr std::size_t trials_per_minute = 1200;
// ACME evidence is charged as at least this many validation results, to cover verifying its JWS and
// CSR. With the default limits, that allows two attempts per stamped order.
inline constexpr std::size_t min_results = 5;

// The retry delay for a person who exceeds `approvals_a_minute`.
inline constexpr std::uint32_t approvals_wait_s = 10;

// Limits on the unapproved requests that get their own ledger record. The rest are only counted.
inline constexpr std::size_t unapproved_per_minute_and_requester = 10;
inline constexpr std::size_t refusals_per_minute = 60;
// The maximum number of refused and pending verdicts for one request and requester. It is bounded
// because every call for a request reads all of its verdicts.
inline constexpr std::size_t unapproved_of_request_and_requester = 64;

inline containers::RateLimiter per_second() { return {second_ms, remembered}; }
inline containers::RateLimiter per_minute() { return {minute_ms, remembered}; }

inline Unexpected<Refusal> too_often(const std::string& action) {
  return Unexpected(Refusal{{Code::busy, "this client " + action + " too often"}, minute_wait_s});
}

}  // namespace quorate::node::limits
