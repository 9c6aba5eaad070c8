// What administrators and a node's operator sign to turn a root off there, for good or for a drill.
// Each node takes it by itself: docs/protocol/epochs.md, "Retiring".
//
//   u8 what ‖ raw32 root id ‖ u64 from ‖ u64 until

#pragma once

#include <cstdint>
#include <string_view>

#include "proto/ceremony/proposal.h"

namespace quorate::ceremony {

struct Retirement {
  enum class What : std::uint8_t {
    retire = 1,     // refuses from `from` on; at `until` the share is destroyed
    drill = 2,      // refuses from `from` on; at `until` it signs again
    take_back = 3,  // ends those of this root, `from` and `until`
  };
  What what;
  ByteArray<32> root_id;
  std::uint64_t from;  // unix seconds
  std::uint64_t until;

  friend bool operator==(const Retirement&, const Retirement&) = default;
};

inline constexpr std::string_view retire_namespace = "quorate-retire";

std::string_view name(Retirement::What what);  // retire, drill, take-back

Bytes encode(const Retirement& retirement);
// Fails with `malformed`, as for every proposal; `outside_window` (no time between the two, a drill
// of more than a day).
[[nodiscard]] Result<Retirement> decode_retirement(ByteView bytes);

// Under which it waits for an operator, as a ceremony does: the SHA-256 of its bytes.
Id id(const Retirement& retirement);

}  // namespace quorate::ceremony
