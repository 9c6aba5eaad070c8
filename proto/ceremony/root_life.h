// What a node tells of a root beyond its record, on `quorate/2`: `Root` and `Waiting` of
// proto/wire/quorate.proto, as nodes write them and clients read them. Times are unix seconds.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "proto/ceremony/proposal.h"
#include "proto/ceremony/retirement.h"

namespace quorate::ceremony {

// A retirement or drill that the node has taken.
struct TakenRetirement {
  Retirement retirement;
  std::uint64_t ends = 0;  // when the share is destroyed, or the drill is over
  bool is_taken_back = false;
};

// `ends` of a retirement that came with a hand-over: the root is turned off, and the share stays until
// the node's own operator has accepted the retirement.
inline constexpr std::uint64_t ends_with_operators_word = 253'402'300'799;

// A reshare after which the node signs nothing until it knows what the old members knew.
struct PendingHandOver {
  layout::Hash transcript;
  std::uint64_t since;
};

struct RootLife {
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
