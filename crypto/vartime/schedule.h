// Plans a multi-scalar multiplication in which all terms share one sequence of doublings (Straus's
// method). Each scalar is recoded in non-adjacent form, as signed odd digits separated by zeros.
// For each bit position, the schedule has a linked list of the multiples to add there.

#pragma once

#include "crypto/vartime/curve.h"

namespace quorate::vartime {

// A point in the form that the addition formula uses: (Y + X, Y - X, 2dT, 2Z).
struct Addend {
  Element sum, difference, t, z;
};

struct Table {
  explicit Table(TableSize size)
      : stride(size == TableSize::large ? 16 : 32),
        multiples(size == TableSize::large ? 16 : 8),
        rows(256 / stride * multiples) {}

  std::size_t stride;  // bits between rows; a power of two
  std::size_t multiples;
  // Row r holds 1, 3, 5, ... times 2^(stride·r) times the point, normalized to Z = 1.
  std::vector<Addend> rows;
};

struct Schedule {
  struct Step {
    const Addend* addend;
    std::uint32_t next;  // index into `steps`; 0 ends the list
    bool is_negative;
    bool is_affine;
  };

  explicit Schedule(std::size_t terms) {
    steps.reserve(1 + terms * 48);
    steps.emplace_back();  // reserves index 0 as the end marker
  }

  // Schedules one term. `multiples` holds 1, 3, 5, ... times the point, and its size must be a
  // power of two. The schedule keeps pointers into `multiples` or `table`.
  void add(const ByteArray<32>& scalar, std::span<const Addend> multiples);
  void add(const ByteArray<32>& scalar, const Table& table);

  std::array<std::uint32_t, 256> first{};  // head of the list for each bit position
  std::vector<Step> steps;
};

}  // namespace quorate::vartime
