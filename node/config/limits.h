// The limits that a large deployment must raise: [limits] of node.toml. Each replica counts for itself.
// The others are constants, in node/core/limits.h.

#pragma once

#include <cstddef>

namespace quorate::config {

struct Limits {
  // Of a client.
  std::size_t commits_a_second = 200;
  // Twice what a client can ever hold here. Each takes two multiplications of the core's one thread.
  std::size_t pairs_a_second = 2048;
  // Of an ACME front end.
  std::size_t stamps_a_minute = 6000;
  std::size_t looks_a_minute = 6000;
  std::size_t sightings_a_minute = 60'000;  // to verify
  // Of a person. Far above what people and build farms ask, and far below what would fill a disk
  // overnight.
  std::size_t approvals_a_minute = 6000;

  friend bool operator==(const Limits&, const Limits&) = default;
};

}  // namespace quorate::config
