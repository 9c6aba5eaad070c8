// What a verdict's decision implies for its other fields. Said from two sides: record.cpp demands
// it of us before writing, record_decode.cpp of others after reading.

#pragma once

#include "proto/ledger/record.h"

namespace quorate::record {

// Older auditors call every kind above 7 forged. So in bytes such a verdict is one of a file, with its
// kind in the top byte of `revocation`, which no list's number reaches.
inline constexpr std::uint8_t last_plain_kind = 7;
inline constexpr std::uint8_t file_kind = 3;
inline constexpr unsigned kind_shift = 56;

bool is_consistent(const Verdict& verdict);

}  // namespace quorate::record
