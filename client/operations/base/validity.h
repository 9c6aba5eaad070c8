// Parses periods, and a certificate's validity in the forms of ssh-keygen's -V:
//
//   +8h, +1d12h, +30m     from now on, for that long; s m h d w, and y of 365 days, added up
//   TIME                  from now on, until then
//   FROM:TO               each of them a TIME; FROM may be `always`
//
// A TIME is +8h, -5m, 20261231, 202612312359 or 20261231235959, in the zone of whoever types it or,
// with a Z at its end, in UTC; or 0x and seconds since 1970 in hexadecimal. `forever` is refused:
// a certificate must expire.

#pragma once

#include <cstdint>
#include <string_view>

#include "crypto/base/result.h"
#include "proto/x509/fields.h"

namespace quorate::operations {

struct Validity {
  std::uint64_t after;
  std::uint64_t before;

  friend bool operator==(const Validity&, const Validity&) = default;
};

// Clocks differ: what begins now would be "not yet valid" at a server whose clock is behind.
inline constexpr std::uint64_t backdate_s = 60;

// A period alone begins `backdate_s` before now; what is given with FROM begins there. Refuses with
// `usage`.
Result<Validity> parse_validity(std::string_view text, std::uint64_t now_s);
// The same for a certificate that is asked for now. Refuses also what begins earlier than any node
// would sign it, with what to write instead.
Result<Validity> parse_certificate_validity(std::string_view text, std::uint64_t now_s);

// `8h`, `1d12h`, or `90` for seconds. Refuses with `usage`, also `6M`: ssh-keygen reads that as
// minutes, and most people as months.
Result<std::uint64_t> parse_period(std::string_view text);

// The same for periods that people count in days. A number without a unit is refused if it looks
// like a date, or is at most `max_days` and so could mean days or hours.
Result<std::uint64_t> parse_days(std::string_view text, std::uint64_t max_days);

// When something ends: such a period from now on, or a day: 20271231Z, 2027-12-31. Refuses with
// `usage` what is over.
Result<std::uint64_t> parse_end(std::string_view text, std::uint64_t max_days, std::uint64_t now_s);

// -V of an X.509 certificate: FROM:TO, or an end as parse_end() reads it, or ssh-keygen's date.
// `+6M` and `+90` are refused, because its users may not know ssh-keygen's units.
Result<x509::Validity> x509_validity(std::string_view text, std::uint64_t now_s);

// `in 3 h 12 min`, `17 s ago`.
std::string relative(std::uint64_t time_s, std::uint64_t now_s);

}  // namespace quorate::operations
