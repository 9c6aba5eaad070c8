// What administrators and a node's operator sign to turn a root off there, for good or for a drill.
// Each node takes it by itself: docs/protocol/epochs.md, "Retiring".
//
//   u8 what ‖ raw32 root id ‖ u64 from ‖ u64 until

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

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

std::string_view name(Retirement::What action);  // retire, drill, take-back

Bytes encode(const Retirement& retirement);
// Fails with `malformed`, as for every proposal; `outside_window` (no time between the two, a drill
// of more than a day).
Result<Retirement> decode_retirement(ByteView bytes);

// Under which it waits for an operator, as a ceremony does: the SHA-256 of its bytes.
Id id(const Retirement& retirement);

// What a node tells of a root beyond its record, on `quorate/2`: `Root` and `Waiting` of
// proto/wire/quorate.proto, as nodes write them and clients read them. Times are unix seconds.

// A retirement or drill that the node has taken.
struct TakenRetirement {
  Retirement retirement;
  std::uint64_t ends = 0;  // when the share is destroyed, or the drill is over
  bool is_taken_back = false;
};

// `ends` of a retirement that came with a hand-over: the root is turned off, and the share stays
// until the node's own operator has accepted the retirement.
inline constexpr std::uint64_t ends_on_confirmation = 253'402'300'799;

// A reshare after which the node signs nothing until it knows what the old members knew.
struct PendingHandOver {
  encoding::Hash transcript;
  std::uint64_t since;
};

struct RootLifecycle {
  // Of the ceremony that made the record; zeros on `quorate/1`.
  Id ceremony{};
  std::uint8_t kind = 0;         // with `imported_bit`
  std::uint64_t not_before = 0;  // the shares are as old as this

  std::uint64_t refresh_due = 0;  // from when a refresh needs no administrator; 0: never
  // Of a certificate that bears this node's confirm, which it does not remember: its database is an
  // old copy, or somebody else has its identity key. 0: there is none.
  std::uint64_t forgotten_epoch = 0;
  std::uint64_t refuses_before = 0;  // `rolled_back`: proposals that begin earlier

  std::vector<TakenRetirement> retirements{};  // those that are not over, and the last
  // Clients, by their names in node.toml.
  std::vector<std::string> old_clients{};  // that asked on `quorate/1`, and can't follow an epoch
  std::vector<std::string> turned_away{};  // by the last retirement or drill

  std::vector<PendingHandOver> handovers{};  // newest first; none before `quorate/3`

  bool is_imported() const {
    return kind == static_cast<std::uint8_t>(Kind::import) || (kind & imported_bit) != 0;
  }
};

// What lacks only the word of the node's operator. `fetch` gives its bytes.
struct Waiting {
  Id id;
  std::string what;  // reshare, import, retire, drill
  std::string root;
  std::uint64_t not_after = 0;
};

}  // namespace quorate::ceremony
