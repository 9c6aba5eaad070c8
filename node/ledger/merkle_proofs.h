// Where hashes stand in the table of subtrees, and reading them. Inside node/ledger only.
//
// A subtree is stored when it is completed, so in post-order, and its row number is how many were
// stored before it: appending writes at the table's end only, a walk over all leaves meets the rows
// in their order, and a missing row is seen.
//
//        2           leaves 0 1 2 3: row 0 is over 0 1, row 1 over 2 3, row 2 over all four.
//      0   1         Leaves have no row here: their hash is made from their data.

#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "crypto/base/result.h"
#include "platform/sql/database.h"
#include "proto/ledger/merkle_tree.h"
#include "proto/ledger/salted_hash.h"

namespace quorate::ledger {

// How many complete subtrees of two or more leaves the first `leaves` leaves have.
constexpr std::uint64_t subtrees_of(std::uint64_t leaves) {
  return leaves - static_cast<std::uint64_t>(std::popcount(leaves));
}

// The row of the subtree over the leaves [number << level, (number + 1) << level), level >= 1. Its
// last leaf completes one subtree of each level below it first.
constexpr std::uint64_t row_of(unsigned level, std::uint64_t number) {
  const std::uint64_t last_leaf = ((number + 1) << level) - 1;
  return subtrees_of(last_leaf) + level - 1;
}

// The leaves [first, second) under a tree's peak, where its size has that binary digit. The leaves
// before them are those of the higher digits.
constexpr std::pair<std::uint64_t, std::uint64_t> range_of_peak(std::uint64_t size,
                                                                unsigned level) {
  const std::uint64_t end = size >> level << level;
  return {end - (std::uint64_t{1} << level), end};
}

// Those whose roots are the proof that a tree begins with an earlier one, from the root downwards.
std::vector<std::pair<std::uint64_t, std::uint64_t>> ranges_of_consistency(std::uint64_t earlier,
                                                                           std::uint64_t size);

// The leaves from ?1 on, for store::Pages.
inline constexpr const char* leaves_in_pages =
    "SELECT number, data FROM leaf WHERE number >= ?1 ORDER BY number LIMIT ?2";

// `(?3, ?4, ?5)`, for IN.
std::string list_of_parameters(int first, int count);

// A database's integers are signed; ours are far below.
inline std::int64_t as_row(std::uint64_t number) { return static_cast<std::int64_t>(number); }
inline std::uint64_t as_number(std::int64_t row) { return static_cast<std::uint64_t>(row); }

// What follows a leaf's salt; nothing where the leaf is too short.
inline ByteView record_in(ByteView leaf) {
  return leaf.subspan(std::min(leaf.size(), sizeof(Salt)));
}

inline Unexpected<Error> rewritten(const std::string& detail) {
  return fail(Code::ledger_rewritten, "this node's ledger was rewritten: " + detail);
}

// `leaf 5`, `the leaves 4 to 7`.
std::string leaves_named(unsigned level, std::uint64_t number);

}  // namespace quorate::ledger
