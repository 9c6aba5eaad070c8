// Which multiples are added between which doublings, so that all products of a sum share their doublings
// (Straus). Scalars are in non-adjacent form: odd digits of either sign, with zeros between them.

#pragma once

#include "crypto/vartime/curve.h"

namespace quorate::vartime {

// A point as additions want it: Y + X, Y - X, 2dT, 2Z.
struct Addend {
  Element sum, difference, t, z;
};

struct Table {
  explicit Table(TableSize size)
      : stride(size == TableSize::large ? 16 : 32),
        multiples(size == TableSize::large ? 16 : 8),
        rows(256 / stride * multiples) {}

  std::size_t stride;  // bits; a power of two
  std::size_t multiples;
  // 2^(stride·row) times 1, 3, 5, ..., with Z = 1.
  std::vector<Addend> rows;
};

struct Schedule {
  struct Step {
    const Addend* addend;
    std::uint32_t next;  // in `steps`; 0: none
    bool is_negative;
    bool is_affine;
  };

  explicit Schedule(std::size_t terms) {
    steps.reserve(1 + terms * 48);
    steps.emplace_back();  // so that no step has the number 0
  }

  // `multiples`: 1, 3, 5, ... times the point; a power of two of them.
  void add(const ByteArray<32>& scalar, std::span<const Addend> multiples);
  void add(const ByteArray<32>& scalar, const Table& table);

  std::array<std::uint32_t, 256> first{};  // by the number of doublings that follow
  std::vector<Step> steps;
};

}  // namespace quorate::vartime
