// How much a revocation list may hold: docs/protocol/lists-and-bundles.md, "Room". The simulator
// runs with smaller numbers, so that its lists fill up.

#pragma once

#include "proto/statement/batch.h"

namespace quorate::revocation {

struct Limits {
  // Of entries that one list adds. Each must stand on every later list, so one approval must not fill it.
  std::size_t added_bytes = std::size_t{64} * 1024;
  // Of the payload of a list that adds a certificate, and of one that adds anything. The difference
  // is kept for people and keys.
  std::size_t bytes_with_certificates = std::size_t{672} * 1024;
  std::size_t bytes_with_others = std::size_t{767} * 1024;
  // Of X.509 entries on a list that names batches. Beyond it clients move them into a batch.
  std::size_t loose_bytes = std::size_t{256} * 1024;
  std::size_t in_a_batch = statement::most_in_a_batch;
  std::size_t certificates_of_a_root = 200'000;  // in force, of one X.509 root
};

inline constexpr std::size_t most_batches_of_a_list = 256;
// That a node keeps in memory for one client until a list names them. So one list brings no more.
inline constexpr std::size_t most_offered_batches = 16;
// A list that is issued further ahead of the clock than this was made with a wrong one.
inline constexpr std::uint64_t ahead_s = 120;

}  // namespace quorate::revocation
