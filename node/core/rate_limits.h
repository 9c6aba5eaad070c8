// How often one client, one person or one request may come to this node, and how many seconds it
// tells whoever comes more often to wait (docs/protocol/signing.md).
// Those that an operator may set are in node/config/config.h. Each replica counts for itself.

#pragma once

#include <cstddef>
#include <cstdint>

#include "platform/containers/rate_limiter.h"
#include "proto/wire/refusal.h"

namespace quorate::node::limits {

inline constexpr std::uint64_t second_ms = 1000;
inline constexpr std::uint64_t minute_ms = 60 * second_ms;
inline constexpr std::uint64_t session_window_ms = 10 * minute_ms;
inline constexpr std::size_t remembered =
    4096;  // clients, persons or requests, of each kind of limit

// Of a client.
// What brings something new counts against neither: no revocation waits for a limit.
inline constexpr std::size_t refused_publishes_a_minute = 30;
inline constexpr std::size_t idle_publishes_a_minute = 600;
inline constexpr std::size_t notes_a_minute = 240;  // of hand-overs, made or taken
// Where it has not the role `operator`. An auditor fetches every epoch of a root once.
inline constexpr std::size_t fetches_a_minute = 3000;
inline constexpr std::size_t refused_certificates_a_minute = 30;
inline constexpr std::size_t strangers_a_minute = 120;  // evidence that is nobody's
inline constexpr std::uint32_t minute_wait_s = 60;      // beyond any of those
inline constexpr std::size_t cards_a_minute = 1024;     // that it brings
inline constexpr std::size_t inbox_asks_a_minute = 3000;
inline constexpr std::size_t requests_brought_a_minute = 240;  // requests, approvals and declines
inline constexpr std::size_t trials_a_minute = 1200;
// For guests, node/core/guests.h has the limits.
// ACME evidence counts as at least so many validation results, for its JWS and its CSR. With the
// usual limits each stamp leaves room for two tries.
inline constexpr std::size_t least_results = 5;

// For a person beyond `approvals_a_minute`.
inline constexpr std::uint32_t approvals_wait_s = 10;

// Refusals that are written down; the rest is counted.
inline constexpr std::size_t unapproved_a_minute_and_requester = 10;
inline constexpr std::size_t refusals_a_minute = 60;
// Pending ones too. Each ask for a request reads all its verdicts.
inline constexpr std::size_t unapproved_of_request_and_requester = 64;

inline RateLimiter per_second() { return {second_ms, remembered}; }
inline RateLimiter per_minute() { return {minute_ms, remembered}; }

inline Unexpected<Refusal> too_often(const std::string& action) {
  return Unexpected(Refusal{{Code::busy, "this client " + action + " too often"}, minute_wait_s});
}

}  // namespace quorate::node::limits
