// From when until when a certificate holds, and times as X.509 and people write them.

#pragma once

#include <cstdint>

#include "crypto/base/bytes.h"
#include "crypto/base/result.h"
#include "proto/encoding/reader.h"
#include "proto/encoding/writer.h"

namespace quorate::x509 {

// Unix seconds: valid_after <= now < valid_before. X.509's notAfter is valid_before - 1.
struct Validity {
  std::uint64_t valid_after = 0;
  std::uint64_t valid_before = 0;

  friend bool operator==(const Validity&, const Validity&) = default;
};

inline constexpr std::uint64_t day_s = 86'400;
inline constexpr std::uint64_t longest_validity_s = 366 * day_s;  // of issuing CAs and most leaves
// Of a leaf of kind 32: ten years, which is as long as an entry stays on a revocation list.
inline constexpr std::uint64_t longest_leaf_validity_s = 3'653 * day_s;
inline constexpr std::uint64_t longest_root_validity_s = 9'132 * day_s;  // 25 years

// `validity_not_allowed`: it has no length, is longer than that, or ends after the year 9999.
[[nodiscard]] Status check_validity(const Validity& validity, std::uint64_t longest_s);

void write(layout::Writer& out, const Validity& validity);
[[nodiscard]] Result<Validity> read_validity(layout::Reader& in);

// UTCTime, from 2050 on GeneralizedTime. What is after the year 9999 stands as its last second.
Bytes der_time(std::uint64_t seconds);

}  // namespace quorate::x509
